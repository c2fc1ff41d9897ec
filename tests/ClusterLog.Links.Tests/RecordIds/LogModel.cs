using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Links.Tests.RecordIds;

/// <summary>Makes random calls on a partition, and compares each result with a list of its records.</summary>
internal sealed class LogModel(ClusterLogClient client, string topic, int seed) : IAsyncDisposable
{
    private readonly Random _random = new(seed);
    private readonly Producer _producer = client.CreateProducer(new() { ReportIds = true, Linger = TimeSpan.Zero });
    private readonly List<RecordId> _all = [];
    private readonly List<RecordId> _visible = [];
    private RecordId _lastHidden;
    private long _clock = 1_700_000_000_000;
    private long _newest;

    public RecordLog Log { get; } = client.GetLog(topic);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async Task RunAsync(int steps)
    {
        for (var step = 0; step < steps; step++)
        {
            await (_random.Next(_all.Count == 0 ? 1 : 16) switch
            {
                < 5 => AppendAsync(),
                < 8 => HideAsync(),
                8 => TrimAsync(),
                _ => CheckAsync(Log),
            });
        }
    }

    /// <summary>Compares the figures, a range and some offsets of a log that should equal this one.</summary>
    public async Task CheckAsync(RecordLog log)
    {
        var described = await log.DescribeAsync(Cancellation) with { RecordsAdded = 0, PromotionOffset = null };
        var first = described.FirstOffset;
        Assert.Equal(new(_visible.Count, first, _all.Count, _all[^1], _lastHidden), described);

        var range = new RecordRange
        {
            From = _random.Next(3) == 0 ? RecordId.Min : NextBound(),
            To = _random.Next(3) == 0 ? RecordId.Max : NextBound(),
            IsReverse = _random.Next(2) == 0,
            CountMax = _random.Next(2) == 0 ? long.MaxValue : _random.Next(30),
            PageBytesMax = _random.Next(2) == 0 ? 1 << 20 : _random.Next(1, 100_000),
        };
        var within = _visible.Where(id => id >= range.From && id <= range.To);
        var read = await log.ReadAsync(range, Cancellation).ToListAsync(Cancellation);
        Assert.Equal(
            (range.IsReverse ? within.Reverse() : within).Take(int.CreateSaturating(range.CountMax)),
            read.Select(static one => one.Id));
        Assert.All(read, static one => Assert.Equal(one.Id.Offset, one.Record.Offset.Value));

        var position = Math.Max(first, _all.Count(id => id < range.From));
        Assert.Equal(position, await log.FindOffsetAsync(range.From, Cancellation));

        long[] offsets = [.. Enumerable.Range(0, 8).Select(_ => _random.NextInt64(first, _all.Count + 2))];
        var ids = offsets.Select(offset => offset < _all.Count ? _all[(int)offset] : (RecordId?)null).ToList();
        Assert.Equal(ids, await log.GetIdsAsync(offsets, Cancellation));
        Assert.Equal(
            ids.Select(id => id is { } known && _visible.Contains(known) ? id : null),
            (await log.ReadAtAsync(offsets, Cancellation)).Select(static one => one?.Id));
    }

    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    private RecordId NextBound()
    {
        var id = _all[_random.Next(_all.Count)];
        return _random.Next(6) switch
        {
            0 => RecordId.FirstAt(id.Time + _random.Next(-1, 2)),
            1 => RecordId.LastAt(id.Time),
            2 => id with { Offset = _random.Next(_all.Count) },
            3 => id.Next(),
            _ => id,
        };
    }

    // All records of one call have the same timestamp, so their ids do not depend on how they are batched.
    private async Task AppendAsync()
    {
        _clock += _random.Next(3) * _random.Next(20_000);
        var timestamp = _clock + (_random.Next(4) == 0 ? _random.Next(-100_000, 100_000) : 0);
        _newest = Math.Max(_newest, timestamp);
        var record = new ProducerRecord(topic, new byte[_random.Next(2_000)])
        {
            Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(timestamp),
        };
        var sent = Enumerable.Range(0, _random.Next(1, 60)).Select(_ => _producer.ProduceAsync(record, Cancellation));
        foreach (var report in (await Task.WhenAll(sent)).OrderBy(static report => report.Offset))
        {
            _all.Add(new RecordId(_newest, _all.Count));
            _visible.Add(_all[^1]);
            Assert.Equal(_all[^1], report.Id);
        }
    }

    private async Task HideAsync()
    {
        var run = _all.Skip(_random.Next(_all.Count)).Take(_random.Next(10));
        RecordId[] ids = [.. run, NextBound(), NextBound(), NextBound()];
        var hidden = _visible.Intersect(ids).ToList();
        Assert.Equal(hidden.Count, await Log.HideAsync(ids, Cancellation));
        _visible.RemoveAll(hidden.Contains);
        _lastHidden = hidden.Append(_lastHidden).Max();
    }

    private async Task TrimAsync()
    {
        var options = new TrimOptions
        {
            IsApproximate = _random.Next(3) == 0,
            Limit = _random.Next(2) == 0 ? null : _random.Next(250),
        };
        var (byLength, length, minId) = (_random.Next(2) == 0, _random.Next(_visible.Count + 20), NextBound());
        var excess = byLength ? Math.Max(0, _visible.Count - length) : _visible.Count(id => id < minId);
        var count = (int)Math.Min(excess, options.Limit ?? excess);
        count -= options.IsApproximate && count < _visible.Count ? count % 100 : 0;
        var trimmed = byLength
            ? Log.TrimToLengthAsync(length, options, Cancellation)
            : Log.TrimBeforeAsync(minId, options, Cancellation);
        Assert.Equal(count, await trimmed);
        _visible.RemoveRange(0, count);
    }
}
