using System.Buffers.Binary;
using ClusterLog.Cli.Measurement;
using ClusterLog.Peers.Load;
using StackExchange.Redis;

namespace ClusterLog.Peers.Redis;

/// <summary>Fills one stream with numbered random values, and checks that each way of reading returns all.</summary>
internal sealed class LargeStream(IDatabase redis, long count, int valueBytes)
{
    public static readonly string[] Steps = ["xadd", "xrange", "xrevrange", "xreadgroup"];

    private const string Key = "large";
    private const string Group = "readers";
    private const int PageEntries = 1000;
    private const int PagesInFlight = 4;

    private long _done;

    public async Task<PeerJson> RunAsync(string step, TimeProvider time)
    {
        var span = await MeasuredSpan.OfAsync(time, () => _done, step switch
        {
            "xadd" => FillAsync,
            "xrange" => () => ReadRangeAsync(Order.Ascending),
            "xrevrange" => () => ReadRangeAsync(Order.Descending),
            _ => ReadInGroupAsync,
        });
        return _done == count
            ? PeerJson.From(count, valueBytes, span)
            : throw new InvalidDataException($"{step} handled {_done} of {count} entries.");
    }

    private async Task FillAsync()
    {
        var (random, pages) = (new Random(1), new Queue<Task>());
        while (_done < count)
        {
            var (batch, replies) = (redis.CreateBatch(), new List<Task>());
            for (; replies.Count < PageEntries && _done < count; _done++)
            {
                var value = new byte[valueBytes];
                random.NextBytes(value);
                BinaryPrimitives.WriteInt64LittleEndian(value, _done);
                replies.Add(batch.StreamAddAsync(Key, "v", value));
            }

            batch.Execute();
            pages.Enqueue(Task.WhenAll(replies));
            await (pages.Count == PagesInFlight ? pages.Dequeue() : Task.CompletedTask);
        }

        await Task.WhenAll(pages);
    }

    private async Task ReadRangeAsync(Order order)
    {
        var (low, high) = ("-", "+");
        while (await redis.StreamRangeAsync(Key, low, high, PageEntries, order) is [.., var last] page)
        {
            Check(page, order);
            (low, high) = order == Order.Ascending ? ($"({last.Id}", high) : (low, $"({last.Id}");
        }
    }

    private async Task ReadInGroupAsync()
    {
        await redis.StreamCreateConsumerGroupAsync(Key, Group, "0");
        while (await redis.StreamReadGroupAsync(Key, Group, "reader", ">", PageEntries) is { Length: > 0 } page)
        {
            Check(page, Order.Ascending);
            await redis.StreamAcknowledgeAsync(Key, Group, Array.ConvertAll(page, static entry => entry.Id));
        }
    }

    private void Check(StreamEntry[] page, Order order)
    {
        foreach (var entry in page)
        {
            var expected = order == Order.Ascending ? _done : count - 1 - _done;
            var found = BinaryPrimitives.ReadInt64LittleEndian(((ReadOnlyMemory<byte>)entry["v"]).Span);
            _done += found == expected ? 1 : throw new InvalidDataException($"{entry.Id} is {found}, not {expected}.");
        }
    }
}
