using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Tests.Batches;

/// <summary>Records that are passed over unread, among those that have to be read for that.</summary>
public sealed class PlainRecordTests
{
    [Theory]
    [InlineData("9400C0C0C0")]
    [InlineData("94CC80C401AAC400C0")]
    [InlineData("94CD0100C0C50002C0C0C0")]
    public void SizeOf_Record_IsToldOnlyWhereItIsWhole(string hex)
    {
        var record = Convert.FromHexString(hex);
        Assert.Equal(record.Length, PlainRecord.SizeOf([.. record, .. record]));
        Assert.All(Enumerable.Range(0, record.Length), length => Assert.Equal(0, PlainRecord.SizeOf(record.AsSpan(0, length))));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void TryExtract_RangesOfRecordsOfAllForms_GivesWhatCompactionWouldKeep(int seed)
    {
        var random = new Random(seed);
        int[] numbers = [0, 1, 200, 300, 70_000];
        using var builder = new RecordBatchBuilder();
        for (var i = 0; i < 200; i++)
        {
            var drawn = random.GetItems(numbers, 3);
            RecordHeader[] headers = random.Next(5) == 0 ? [new("h", null)] : [];
            builder.Append(drawn[0] * i, new byte[drawn[1] % 1_000], new byte[drawn[2]], headers, new DeliveryAttributes(0, i + 1, ""));
        }

        // From the second time on the batch has gaps.
        var batch = builder.Build().ToArray();
        for (var time = 0; time < 3; time++)
        {
            (long First, long End)[] ranges = [.. Enumerable.Range(0, 21).Select(i => ((10L * i) + random.Next(5), (10L * i) + random.Next(5, 11)))];
            var expected = CompactedBatch.TryCompact(batch, record => ranges.Any(one => one.First <= record.Offset && record.Offset < one.End))!;
            Assert.Equal(expected, CompactedBatch.TryExtract(batch, ranges));
            batch = expected;
        }
    }
}
