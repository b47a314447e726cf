// The call of the HTTP stub. It is built together with each Go worker of this folder.
package main

import (
	"bytes"
	"log"
	"net/http"
	"os"
	"time"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func charge(order []byte) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		url := os.Getenv("REDELIVER_SERVICE_URL") + "/charges"
		request, err := http.NewRequest(http.MethodPut, url, bytes.NewReader(order))
		check(err)
		if response, err := http.DefaultClient.Do(request); err == nil {
			check(response.Body.Close())
			if response.StatusCode == http.StatusOK {
				return
			}
		}
	}
}
