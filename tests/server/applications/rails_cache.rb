# Rails's cache store, for full_memory_test.py. usage: ruby rails_cache.rb URL
# It changes a value after 5 MB of pages, and prints what it then reads.
require "json"
require "active_support"
require "active_support/cache"

cache = ActiveSupport::Cache.lookup_store(:redis_cache_store, url: ARGV[0], compress: false,
                                                              read_timeout: 60, write_timeout: 60)
cache.write("price", "old")
500.times { |page| cache.write("page:#{page}", "x" * 10_000) }
cache.write("price", "new")
puts JSON.generate(cache.read("price"))
