# As report.py.
def report(store)
  loop do
    begin
      store.set("seen:#{ARGV[0]}", "#{store.get('round')} #{store.info('raft')['raft_id']}")
    rescue Redis::BaseError => error
      warn error.inspect
    end
    sleep 0.05
  end
end
