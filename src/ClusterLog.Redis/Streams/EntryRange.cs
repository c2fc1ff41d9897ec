using ClusterLog.Client;
using ClusterLog.Redis.Sessions;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// Writes a range of any size in bounded memory. A reply starts with its length, so what exceeds the buffer is read
/// twice: once to count it, and once to send it.
/// </summary>
internal static class EntryRange
{
    private const int BufferBytesMax = 16 << 20;

    /// <summary>What a decoded record takes besides its content.</summary>
    private const int RecordOverheadBytes = 256;

    public static async ValueTask WriteAsync(RedisSession session, RecordLog log, RecordPage first)
    {
        var (budget, rest, held) = (session.Gateway.Budget, first.Rest, 0L);
        var pages = new Queue<RecordPage>([first]);
        try
        {
            for (; rest is not null && held < BufferBytesMax && !budget.IsTight; rest = pages.Last().Rest)
            {
                var page = await log.ReadPageAsync(rest, session.Abandoned);
                pages.Enqueue(page);
                var bytes = SizeOf(page.Records.Select(static entry => entry.Record));
                budget.Add(bytes);
                held += bytes;
            }

            var unbuffered = await CountAsync(session, log, rest);
            session.Reply.Array(pages.Sum(static page => (long)page.Records.Count) + unbuffered);
            while (pages.TryDequeue(out var page))
            {
                await WritePageAsync(session, page);
            }

            await WriteRestAsync(session, log, rest, unbuffered);
        }
        finally
        {
            budget.Add(-held);
        }
    }

    public static long SizeOf(IEnumerable<ConsumedRecord> records) =>
        records.Sum(static record => (long)record.PayloadBytes + RecordOverheadBytes);

    private static async Task<long> CountAsync(RedisSession session, RecordLog log, RecordRange? rest)
    {
        var count = 0L;
        while (rest is not null)
        {
            var page = await log.ReadPageAsync(rest, session.Abandoned);
            (count, rest) = (count + page.Records.Count, page.Rest);
        }

        return count;
    }

    private static async ValueTask WriteRestAsync(RedisSession session, RecordLog log, RecordRange? rest, long count)
    {
        while (rest is not null && count > 0)
        {
            var page = await log.ReadPageAsync(rest with { CountMax = count }, session.Abandoned);
            await WritePageAsync(session, page);
            (count, rest) = (count - page.Records.Count, page.Rest);
        }

        // These entries were deleted after they were counted.
        for (; count > 0; count--)
        {
            session.Reply.NullArray();
            await session.SendPartAsync();
        }
    }

    private static async ValueTask WritePageAsync(RedisSession session, RecordPage page)
    {
        foreach (var (id, record) in page.Records)
        {
            session.Reply.Entry(id, record);
            await session.SendPartAsync();
        }
    }
}
