<?php
// Laravel's queue, with phpredis. tests/server/applications_test.py runs this.
//
// usage: php laravel.php PORT later COUNT BYTES FIRST    adds delayed jobs that are due
//        php laravel.php PORT pop                        takes one job, as a worker does
// It prints its result as JSON.

require_once 'Illuminate/Events/autoload.php';
require_once 'Illuminate/Queue/autoload.php';
require_once 'Illuminate/Redis/autoload.php';

use Illuminate\Container\Container;
use Illuminate\Queue\RedisQueue;
use Illuminate\Redis\RedisManager;

// The reply to a pop holds all jobs that have fallen due.
ini_set('memory_limit', '1G');

[, $port, $action] = $argv;
$container = new Container();
$redis = new RedisManager($container, 'phpredis', [
    'default' => ['host' => '127.0.0.1', 'port' => (int) $port],
]);
$queue = new RedisQueue($redis);
$queue->setContainer($container);
$client = $redis->connection()->client();

if ($action === 'later') {
    $padding = str_repeat('x', (int) $argv[4]);
    $first = (int) $argv[5];
    $added = 0;
    // Without a pipeline, each job would wait for the disk.
    foreach (array_chunk(range($first, $first + (int) $argv[3] - 1), 500) as $numbers) {
        $client->pipeline();
        foreach ($numbers as $number) {
            $queue->later(-60, 'SendMail', ['number' => $number, 'text' => $padding]);
        }
        $added += array_sum($client->exec());
    }
    echo json_encode($added), "\n";
} else {
    $job = $queue->pop();
    // phpredis does not throw a script's error, so Laravel only sees that there is no job.
    echo json_encode(['got_job' => $job !== null, 'error' => $client->getLastError()]), "\n";
}
