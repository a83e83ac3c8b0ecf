# As follow.py.
def follow(store)
  $stdout.sync = true
  loop do
    begin
      case ARGV[0]
      when "subscribe" then store.subscribe("rounds") { |on| on.message { |_, round| puts round } }
      when "get" then puts store.get("round")
      else puts store.blpop(ENV["LIST"], timeout: 2)
      end
    rescue ARGV[0] == "subscribe" ? Redis::BaseConnectionError : Redis::BaseError => error
      warn error.inspect
    end
    sleep 0.2
  end
end
