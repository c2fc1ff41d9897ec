using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>Reads spilled records and nothing between them, with one read for each run of neighbours.</summary>
internal static class SpillReader
{
    /// <summary>Returns the records as batches, by offset.</summary>
    /// <param name="places">By offset.</param>
    /// <exception cref="IOException">A file is gone, unreadable or corrupt.</exception>
    public static IReadOnlyList<LogEntry> Read(IStorageDisk disk, IReadOnlyList<SpillPlace> places)
    {
        using var memory = new RecordMemory();
        var buffer = memory.Take(places.Sum(static place => place.BytesMax));
        var records = new SpilledRecord[places.Count];
        for (var first = 0; first < places.Count;)
        {
            var end = first + 1;
            while (end < places.Count && places[end].File == places[first].File)
            {
                end++;
            }

            buffer = ReadFile(disk, places, first, end, buffer, records);
            first = end;
        }

        var builder = new ExcerptBuilder();
        for (var i = 0; i < records.Length; i++)
        {
            builder.Add(places[i].Offset, records[i].Header.IsEmpty ? places[i].Header : records[i].Header, records[i]);
        }

        return builder.Build();
    }

    /// <summary>Reads the places from first to end, which are in one file. Returns the rest of the buffer.</summary>
    private static Memory<byte> ReadFile(
        IStorageDisk disk,
        IReadOnlyList<SpillPlace> places,
        int first,
        int end,
        Memory<byte> buffer,
        SpilledRecord[] records)
    {
        int[] order = [.. Enumerable.Range(first, end - first)];
        var positions = Array.ConvertAll(order, index => places[index].Position);
        Array.Sort(positions, order);
        using var file = disk.Open(places[first].File.Path, FileUse.Read);
        for (var next = 0; next < order.Length;)
        {
            var runStart = positions[next];
            var runEnd = runStart;
            var last = next;
            for (; last < order.Length && positions[last] <= runEnd; last++)
            {
                runEnd = Math.Max(runEnd, positions[last] + places[order[last]].BytesMax);
            }

            var run = buffer[..file.ReadAt(runStart, buffer.Span[..(runEnd - runStart)])];
            buffer = buffer[run.Length..];
            for (; next < last; next++)
            {
                var stored = run[Math.Min(positions[next] - runStart, run.Length)..];
                records[order[next]] = SpilledRecord.Read(stored, places[order[next]].Offset, disk.Cipher);
            }
        }

        return buffer;
    }
}
