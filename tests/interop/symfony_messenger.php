<?php
// Sends or receives with Symfony Messenger's AMQP transport, and prints the id of each message that is done.
// Usage: send PORTS PREFIX SECONDS, or receive PORTS. After an error it goes on with the next port, as behind a proxy.

require 'Symfony/Component/Messenger/autoload.php';
require 'Symfony/Component/Messenger/Bridge/Amqp/autoload.php';

use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Stamp\DelayStamp;

final class Job
{
    public function __construct(public string $id)
    {
    }
}

function connect(array $ports): AmqpTransport
{
    $port = $ports[array_rand($ports)];
    return new AmqpTransport(Connection::fromDsn("amqp://127.0.0.1:$port/%2f/messages?confirm_timeout=30"));
}

function receive(AmqpTransport $transport): void
{
    foreach ($transport->get() as $envelope) {
        echo $envelope->getMessage()->id, "\n";
        $transport->ack($envelope);
        return;
    }

    usleep(20_000);
}

$isSender = $argv[1] === 'send';
$ports = explode(',', $argv[2]);
$end = $isSender ? microtime(true) + (float) $argv[4] : INF;
$transport = connect($ports);
for ($number = 0; microtime(true) < $end; $number++) {
    try {
        if ($isSender) {
            $transport->send(new Envelope(new Job("$argv[3]-$number"), [new DelayStamp(1000)]));
            echo "$argv[3]-$number\n";
        } else {
            receive($transport);
        }
    } catch (Exception $error) {
        fwrite(STDERR, $error->getMessage() . "\n");
        usleep(100_000);
        $transport = connect($ports);
    }
}
