using ClusterLog.Client.Producing;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Tests.Producing;

public sealed class SendWindowTests
{
    [Theory]
    [InlineData(-1, 32)]
    [InlineData(0, 5)]
    [InlineData(10, 15)]
    public void Window_EndsFiveAfterASmallBatch_OrAt32(int small, int expected) => Assert.Equal(expected, Fill(small: small));

    [Fact]
    public void Window_ThatIsUnsafeOrUselessToGrow_KeepsItsSize()
    {
        Assert.Equal(5, Fill(remembered: 0));
        Assert.Equal(5, Fill(messageId: "id"));
        Assert.Equal(5, Fill(roundTripMs: 201));
        Assert.Equal(5, Fill(roundTripMs: null));
        Assert.Equal(5, Fill(otherRequests: 27));
        Assert.Equal(2, Fill(new() { RequestsInFlightPerPartitionMax = 2 }));
        Assert.Equal(1, Fill(new() { Idempotent = false }));
    }

    [Theory]
    [InlineData(20, 100, 100)]
    [InlineData(24, 100, 120)]
    [InlineData(20, 500, 100)]
    [InlineData(null, 100, 130)]
    [InlineData(null, 9, 9)]
    [InlineData(null, 1, 100)]
    [InlineData(null, 100, null)]
    [InlineData(20, 1, null, 100)]
    public void Spacing_OnlyOnALongPathWithoutAQueue_SpreadsTheWindow(int? expectedMs, params int?[] roundTripsMs)
    {
        var millisecond = TimeSpan.FromMilliseconds(1);
        var window = new SendWindow(new());
        foreach (var roundTripMs in roundTripsMs)
        {
            window.OnSettled(roundTripMs * millisecond);
        }

        Assert.Equal(expectedMs * millisecond, window.Spacing);
    }

    private static int Fill(
        ProducerOptions? options = null, int small = -1, int remembered = 32, int? roundTripMs = 20, int otherRequests = 0, string? messageId = null)
    {
        var (window, sent) = (new SendWindow(options ?? new()), new List<ProducerBatch>());
        window.OnSettled(roundTripMs * TimeSpan.FromMilliseconds(1));
        while (window.HasRoom(sent, sent.Count) || window.CanGrow(sent, sent.Count, remembered, sent.Count + otherRequests))
        {
            var batch = new ProducerBatch(TimeProvider.System);
            batch.Open(capacityBytes: 0, now: 0);
            batch.Append(new("t", new byte[sent.Count == small ? 10 : LargeBatches.BytesMin]) { MessageId = messageId }, [], null, now: 0);
            batch.Seal(new(7, 0), sent.Count, sent.Count);
            sent.Add(batch);
        }

        return sent.Count;
    }
}
