package lab

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
)

type object = map[string]any

var output = bufio.NewWriterSize(grader, 1<<16)

func write(line any) { check(json.NewEncoder(output).Encode(line)) }

// A line of the grader (docs/grading-protocol.md).
type input struct {
	Type, Node, From, Command string
	Part                      string // of the lab; empty in a run that belongs to none
	Nodes                     []string
	Now, Seed, ID             int64
	Stored                    disk
	packet                    packet
}

// A packet is a request or a reply.
type packet struct {
	method  string // such as Raft.RequestVote
	id      int64
	isReply bool
	gob     []byte
}

// send puts the value's fields before the packet, so that stories can show them.
func send(to string, sent packet, value any) {
	encoded := encode(value)
	_, kind := serviceAndMethodOf(sent.method)
	if sent.isReply {
		kind += "Reply"
	}
	fmt.Fprintf(output, `{"type":"send","to":%q,"body":{"type":%q,`, to, kind)
	if fields, _ := json.Marshal(value); bytes.HasPrefix(fields, []byte(`{"`)) {
		output.Write(append(fields[1:len(fields)-1], ','))
	}
	fmt.Fprintf(output, `"_rpc":["%s %d %t %s"]}}`+"\n", sent.method, sent.id, sent.isReply,
		base64.StdEncoding.EncodeToString(encoded))
}

// parse spares ticks and messages the decoder of JSON, which would take a sixth of the lab's time.
func parse(text []byte) (line input) {
	if now, isTick := bytes.CutPrefix(text, []byte(`{"type":"time","now":`)); isTick {
		return input{Type: "time", Now: wholeIn(bytes.TrimRight(now, "}\n"))}
	}
	rest, isMessage := bytes.CutPrefix(text, []byte(`{"type":"message","now":`))
	if !isMessage {
		check(json.Unmarshal(text, &line))
		return line
	}
	now, rest, _ := bytes.Cut(rest, []byte(`,"from":"`))
	from, rest, _ := bytes.Cut(rest, []byte(`"`))
	rest = rest[bytes.LastIndexByte(rest, '[')+len(`["`):]
	words := bytes.Split(bytes.TrimRight(rest, "\"]}\n"), []byte(" "))
	encoded, err := base64.StdEncoding.AppendDecode(nil, words[3])
	check(err)
	return input{Type: "message", Now: wholeIn(now), From: string(from),
		packet: packet{string(words[0]), wholeIn(words[1]), string(words[2]) == "true", encoded}}
}

func wholeIn(text []byte) int64 {
	number, err := strconv.ParseInt(string(text), 10, 64)
	check(err)
	return number
}
