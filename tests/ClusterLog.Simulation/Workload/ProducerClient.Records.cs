using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <content>What it writes.</content>
internal sealed partial class ProducerClient
{
    private const int KeysMax = 12;
    private const int DelayMsMax = 10_000;

    // Few, so that they come again soon, and others after a while, so that none comes again when a topic may have forgotten it.
    private const int MessageIdsMax = 8;
    private const long MessageIdTime = 60 * WorldSettings.Second;

    private ProducerBatch Build()
    {
        var records = _random.Next(6) switch { 0 => _random.Next(2, 8), 1 or 2 => 2, _ => 1 };
        var builder = _workload.Builder;
        builder.Clear();
        long first = 0;
        for (var i = 0; i < records; i++)
        {
            var value = _workload.History.NextValue();
            first = i == 0 ? value : first;
            var bytes = _workload.ValueBuffer.AsMemory(0, DrawSize());
            BinaryPrimitives.WriteInt64LittleEndian(bytes.Span, value);
            Append(builder, bytes);
        }

        var built = Plan.IsIdempotent ? builder.Build(_producerId, _epoch, _nextSequence) : builder.Build();
        var (copy, summary) = ChooseFormat(built.ToArray(), first);
        RecordBatchHeader.TryRead(copy, out var header);
        return new ProducerBatch(Plan.Number, copy, header, first, _workload.History.NextTime())
        {
            KafkaSummary = summary,
            GiveUpAt = _world.Now + _random.Between(10, 40) * WorldSettings.Second,
        };
    }

    /// <summary>Half of the batches that the Kafka listener would store as they came get that format.</summary>
    private (byte[] Batch, KafkaBatchSummary? Summary) ChooseFormat(byte[] native, long firstValue) =>
        firstValue % 2 == 0
        && _world.Statistics.Level >= FeatureLevel.KafkaBatches
        && RecordBatchHeader.TryRead(native, out var header) && !header.Attributes.HasDeliveries
        && RecordBatchValidator.Validate(native, ClusterWorkload.RecordBytesMax).IsValid
            ? KafkaRecords.Store(native, compress: Plan.IsKeyed && firstValue % 4 == 0)
            : (native, null);

    private void Append(RecordBatchBuilder builder, ReadOnlyMemory<byte> value)
    {
        var time = _world.Now / WorldSettings.Millisecond;
        if (Plan.IsKeyed)
        {
            AppendKeyed(builder, time, value);
        }
        else if (_world.Now >= Plan.DeliveriesFrom)
        {
            AppendWork(builder, time, value);
        }
        else
        {
            builder.Append(time, null, value, delivery: new DeliveryAttributes { MessageId = DrawMessageId() });
        }
    }

    /// <summary>In a compacted topic, of few keys, and every fourth record deletes its key.</summary>
    private void AppendKeyed(RecordBatchBuilder builder, long time, ReadOnlyMemory<byte> value)
    {
        var key = DrawKey();
        if (_random.Next(4) == 0)
        {
            RecordHeader[] number = [new(WorkloadRecord.NumberHeader, value[..sizeof(long)])];
            builder.Append(time, key, null, number);
        }
        else
        {
            builder.Append(time, key, value);
        }
    }

    /// <summary>For somebody whose queue goes by keys, times, priorities, routing keys and headers, or by some of them.</summary>
    private void AppendWork(RecordBatchBuilder builder, long time, ReadOnlyMemory<byte> value)
    {
        var delivery = new DeliveryAttributes(
            Priority: (byte)(_random.Next(3) == 0 ? _random.Next(DeliveryAttributes.PriorityMax + 1) : 0),
            NotBefore: _random.Next(4) == 0 ? _world.Clock.UtcNow.ToUnixTimeMilliseconds() + _random.Next(DelayMsMax) : 0,
            PlannedFilter.RoutingKeysOfRecords[_random.Next(PlannedFilter.RoutingKeysOfRecords.Count)])
        {
            MessageId = DrawMessageId(),
        };
        var amount = _random.Next(100).ToString(CultureInfo.InvariantCulture);
        RecordHeader[] headers = _random.Next(4) == 0 ? [] : [new(WorkloadRecord.AmountHeader, Encoding.UTF8.GetBytes(amount))];
        builder.Append(time, _random.Next(5) == 0 ? null : DrawKey(), value, headers, delivery);
    }

    /// <summary>Other producers of the partition draw from the same ids.</summary>
    private string DrawMessageId() => Plan.HasMessageIds && _random.Next(3) == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{_world.Now / MessageIdTime}/{_random.Next(MessageIdsMax)}")
        : string.Empty;

    private byte[] DrawKey() => [(byte)('a' + _random.Next(KeysMax))];

    /// <summary>Mostly small; now and then at, below and above the limits of appends, windows and records.</summary>
    private int DrawSize() => _random.Next(40) switch
    {
        0 => _world.Settings.AppendBytesMax < ClusterWorkload.RecordBytesMax - 64
            ? _world.Settings.AppendBytesMax + _random.Next(-16, 17)
            : _random.Next(1000, 3000),
        1 => ClusterWorkload.RecordBytesMax + _random.Next(-40, 2),
        2 or 3 or 4 => _random.Next(200, 2000),
        _ => _random.Next(8, 64),
    };
}
