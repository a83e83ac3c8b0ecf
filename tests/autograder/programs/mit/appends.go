package kvraft

import (
	"6.5840/labrpc"
	"6.5840/raft"
)

type (
	consensus = raft.Raft
	persister = raft.Persister
	message   = raft.ApplyMsg
)

func StartKVServer(servers []*labrpc.ClientEnd, me int, saved *persister, maxraftstate int) *KVServer {
	applyCh := make(chan message)
	kv := &KVServer{rf: raft.Make(servers, me, saved, applyCh), persister: saved, maxraftstate: maxraftstate}
	kv.start(applyCh)
	return kv
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	return newClerk(len(servers), func(server int, op *Op, reply *Result) bool {
		return servers[server].Call("KVServer.Do", op, reply)
	})
}

func (ck *Clerk) Get(key string) string {
	reply, _ := ck.do(Op{Method: "Get", Key: key})
	return reply.Value
}

func (ck *Clerk) Put(key, value string)    { ck.do(Op{Method: "Put", Key: key, Value: value}) }
func (ck *Clerk) Append(key, value string) { ck.do(Op{Method: "Append", Key: key, Value: value}) }
