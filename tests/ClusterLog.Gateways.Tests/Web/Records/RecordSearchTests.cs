using System.Text;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Web.Records;

namespace ClusterLog.Gateways.Tests.Web.Records;

public sealed class RecordSearchTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Next_RandomGapsAndCancellations_ReturnsEachMatchOnce()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var (partitions, stride, rarity) = (seed % 10 == 0 ? 70 : random.Next(1, 5), seed % 3 == 0 ? 1_000_000_000L : 1, random.Next(1, 9));
            var log = Enumerable.Range(0, 700).Select(i => Make(random.Next(partitions), i * stride, random.Next(rarity) == 0 ? "hit" : "miss")).ToArray();
            var filter = new RecordFilter(Text: seed % 5 == 0 ? null : "HIT");
            Action onRead = () => { };
            var search = new RecordSearch(
                (span, _) => log.Where(one => one.Partition.Partition == span.Partition && one.Offset.Value >= span.Start && one.Offset.Value < span.End)
                    .Select(one => { onRead(); return new DecodedRecord(one); }).ToAsyncEnumerable(),
                Enumerable.Range(0, partitions).Select(partition => new OffsetSpan(partition, 0, 700 * stride)),
                filter,
                seed % 2 == 0,
                TimeProvider.System);
            List<long> found = [];
            while (search.Remaining > 0)
            {
                using var cancel = new CancellationTokenSource();
                onRead = () => (random.Next(100) == 0 ? cancel : null)?.Cancel();
                var page = await search.NextAsync(cancel.Token);
                Assert.True(page.Count <= RecordSearch.RowsMax, $"seed {seed}");
                found.AddRange(page.Select(row => row.Offset));
            }

            Assert.True(log.Where(filter.Matches).Select(one => one.Offset.Value).SequenceEqual(found.Order()), $"seed {seed}");
        }
    }

    [Theory]
    [InlineData(1, RecordSearch.PageRecordsMax)]
    [InlineData(256 << 10, 256)]
    public async Task Next_NoMatchInAHugeTopic_StopsAtTheLimit(int valueBytes, int recordsMax)
    {
        var search = Dense([new(0, 0, int.MaxValue)], new(Key: "absent"), valueBytes);

        Assert.Empty(await search.NextAsync(Token));
        Assert.InRange(search.Searched, recordsMax / 2, recordsMax);
    }

    [Fact]
    public async Task Poll_TailFallsBehind_ShowsTheNewestAndCountsTheRest()
    {
        var tail = new RecordTail([new(0, 0, 10)], spans => Dense(spans, new(), 1));

        await tail.PollAsync([new(0, 0, 12)], Token);
        await tail.PollAsync([new(0, 0, 11)], Token);
        await tail.PollAsync([new(0, 0, 1_012)], Token);

        Assert.Equal([.. Enumerable.Range(962, 50).Reverse(), 11, 10], tail.Rows.Select(row => (int)row.Offset));
        Assert.Equal(950, tail.Skipped);
    }

    [Theory]
    [InlineData("DER-7", "tenant", "KÖLN", true)]
    [InlineData(null, "tenant=a=b", null, true)]
    [InlineData(null, null, "a=b", true)]
    [InlineData(null, null, "order", true)]
    [InlineData("Köln", null, null, false)]
    [InlineData("order", "tenant=c", null, false)]
    [InlineData(null, "ten", null, false)]
    public void Matches_Conditions_NeedsAll(string? key, string? header, string? text, bool expected) => Assert.Equal(
        expected,
        new RecordFilter(key, header, text).Matches(
            Make(0, 0, "to Köln") with { Key = "order-7"u8.ToArray(), Headers = [RecordHeader.Text("tenant", "a=b"), new("tenant", null)] }));

    private static RecordSearch Dense(IEnumerable<OffsetSpan> spans, RecordFilter filter, int valueBytes)
    {
        var record = Make(0, 0, new string('x', valueBytes));
        return new(
            (span, _) => AsyncEnumerable.Range((int)span.Start, (int)span.Length)
                .Select(offset => new DecodedRecord(record with { Offset = new(offset) })),
            spans, filter, isNewestFirst: true, TimeProvider.System);
    }

    private static ConsumedRecord Make(int partition, long offset, string value) =>
        new(new("t", partition), new(offset), default, null, Encoding.UTF8.GetBytes(value), []);
}
