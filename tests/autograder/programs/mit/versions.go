package kvraft

import (
	"6.5840/kvsrv1/rpc"
	"6.5840/kvtest1"
	"6.5840/labrpc"
	"6.5840/raft1"
	"6.5840/raftapi"
	"6.5840/tester1"
)

type (
	consensus = raft.Raft
	persister = tester.Persister
	message   = raftapi.ApplyMsg
)

func StartKVServer(servers []*labrpc.ClientEnd, gid tester.Tgid, me int, saved *persister,
	maxraftstate int) []any {
	applyCh := make(chan message)
	rf := raft.Make(servers, me, saved, applyCh).(*consensus)
	kv := &KVServer{rf: rf, persister: saved, maxraftstate: maxraftstate}
	kv.start(applyCh)
	return []any{kv, rf}
}

func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk {
	return newClerk(len(servers), func(server int, op *Op, reply *Result) bool {
		return clnt.Call(servers[server], "KVServer.Do", op, reply)
	})
}

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	reply, _ := ck.do(Op{Method: "Get", Key: key})
	if reply.Version == 0 {
		return "", 0, "ErrNoKey"
	}
	return reply.Value, rpc.Tversion(reply.Version), "OK"
}

func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	reply, tries := ck.do(Op{Method: "PutIf", Key: key, Value: value, Version: uint64(version)})
	if reply.Err == "ErrVersion" && tries > 1 {
		return "ErrMaybe"
	}
	return rpc.Err(reply.Err)
}
