# Enqueues one job for each argument: ruby publish.rb o-1 o-2

require_relative 'worker'

ARGV.each { |order| Pay.perform_async(order) }
