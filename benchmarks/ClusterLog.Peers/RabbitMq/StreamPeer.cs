using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using ClusterLog.Peers.Load;
using RabbitMQ.Stream.Client;
using RabbitMQ.Stream.Client.AMQP;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>
/// RabbitMQ streams through RabbitMQ.Stream.Client, with sub-entry batches. A partition is a stream.
/// </summary>
internal sealed class StreamPeer : IPeer
{
    private const int Credits = 20;

    private readonly StreamSystem _system;
    private readonly int _batchBytes;
    private readonly CompressionType _compression;

    public StreamPeer(int[] ports, int batchBytes, bool zstd)
    {
        StreamCompressionCodecs.RegisterCodec<ZstdCodec>(CompressionType.Zstd);
        List<EndPoint> nodes = [.. ports.Select(port => new IPEndPoint(IPAddress.Loopback, port))];
        _system = StreamSystem.Create(new StreamSystemConfig { Endpoints = nodes }).Result;
        (_batchBytes, _compression) = (batchBytes, zstd ? CompressionType.Zstd : CompressionType.None);
    }

    /// <inheritdoc/>
    public async Task CreateAsync(int partitions)
    {
        foreach (var name in Enumerable.Range(0, partitions).Select(Name))
        {
            if (await _system.StreamExists(name))
            {
                await _system.DeleteStream(name);
            }

            await _system.CreateStream(new StreamSpec(name) { LeaderLocator = LeaderLocator.LeastLeaders });
        }
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight)
    {
        var sent = new ConcurrentDictionary<ulong, BatchedRecord[]>();
        var producers = Enumerable.Range(0, partitions)
            .Select(i => _system.CreateRawProducer(new RawProducerConfig(Name(i)) { ConfirmHandler = Confirm }).Result)
            .ToArray();
        return new BatchingPublisher(partitions, _batchBytes, (partition, records) =>
        {
            var id = (ulong)records[0].Number;
            sent[id] = records;
            List<Message> messages = [.. records.Select(record => new Message(new Data(new(record.Value))))];
            producers[partition].Send(id, messages, _compression).Wait();
        });

        void Confirm(Confirmation confirmation)
        {
            if (confirmation.Code != ResponseCode.Ok)
            {
                Flight.Fail($"RabbitMQ answered {confirmation.Code}.");
            }

            if (sent.TryRemove(confirmation.PublishingId, out var records))
            {
                Array.ForEach(records, record => flight.Complete(record.Number));
            }
        }
    }

    /// <inheritdoc/>
    public async Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        var consumers = await Task.WhenAll(Enumerable.Range(0, partitions).Select(i =>
            _system.CreateRawConsumer(new RawConsumerConfig(Name(i))
            {
                OffsetSpec = new OffsetTypeFirst(),
                InitialCredits = Credits,
                MessageHandler = (_, _, message) =>
                {
                    var value = message.Data.Contents;
                    onRecord(value.IsSingleSegment ? value.FirstSpan : value.ToArray());
                    return Task.CompletedTask;
                },
            })));
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(consumers.Select(consumer => consumer.Close()));
    }

    private static string Name(int partition) => FormattableString.Invariant($"s{partition}");
}
