using ClusterLog.Client;
using ClusterLog.Gateways.Queues;
using ClusterLog.Web.Api;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class TokenTextTests
{
    [Fact]
    public void ReceiptsAndCursors_RoundTripAndRejectDamageCleanly()
    {
        Assert.All(Enumerable.Range(0, 500), static seed =>
        {
            var random = new Random(seed);
            var id = Guid.Parse(random.GetHexString(32));
            var record = new ConsumedRecord(new("a.b", random.Next()), new(random.NextInt64()), default, null, null, []) { TopicId = id };
            var leased = new LeasedRecord(record, random.NextInt64(long.MinValue, long.MaxValue), 0, random.Next());
            var receipt = Receipt.Of("s", leased);
            Assert.Equal(leased, Receipt.Parse("s", receipt));
            Assert.NotEqual(leased, Receipt.Parse("s", OpaqueText.Encode(Damage(OpaqueText.Decode(receipt)!))));
            Assert.Null(Receipt.Parse("t", Damage(receipt)));

            int? partition = null;
            var recoveredAs = seed % 3 == 0 ? random.NextInt64(long.MinValue, long.MaxValue) : 0;
            var cursor = new RecordCursor("t", id, seed % 2 == 0 ? null : seed, [random.NextInt64()])
            {
                RecoveredAs = recoveredAs,
            }.ToString();
            var parsed = RecordCursor.Parse("t", cursor, ref partition);
            parsed.RequireNoRecoverySince(recoveredAs);
            Assert.Throws<ClusterLogException>(() => parsed.RequireNoRecoverySince(recoveredAs + 1));
            Assert.Equal(cursor, $"{parsed}");
            Assert.True(Record.Exception(() => RecordCursor.Parse("t", Damage(cursor), ref partition)) is null or ArgumentException);

            string Damage(string text) => text.Insert(random.Next(text.Length), random.GetString("19./-=é", random.Next(1, 4)));
        });
    }
}
