using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;

namespace ClusterLog.Broker.Tests.State.MessageIds;

public class MessageIdTableTests
{
    private const long Window = 1_000;

    [Fact]
    public void Find_AfterAnythingThatWasAddedAndForgotten_KnowsTheNewestOfEachIdWithinTheWindow()
    {
        var seed = Environment.TickCount;
        var random = new Random(seed);
        var (table, added) = (new MessageIdTable(), new List<(int Id, long Offset, long At)>());

        // Times are kept as 32 bits, which run over on the way.
        var now = uint.MaxValue - 20_000L;
        for (var offset = 0; offset < 30_000; offset++)
        {
            now += random.Next(40) switch { 0 => random.Next(2 * (int)Window), < 20 => 1, _ => 0 };
            var id = random.Next(2_000);
            var found = table.Find(Digest(id));
            Assert.Equal(Expected(id), found?.AgeAt(now) < Window ? found.Value.Offset : null);
            if (random.Next(3) > 0)
            {
                table.Forget(now, Window);
                Assert.Equal(added.Count(one => now - one.At < Window), table.Count);
            }

            added.Add((id, offset, now));
            table.Add(Digest(id), offset, now);
            added.RemoveAll(one => now - one.At >= 5 * Window);
        }

        table.Forget(now + Window, Window);
        Assert.Equal(0, table.Count);

        long? Expected(int id)
        {
            var newest = added.FindLast(one => one.Id == id);
            return newest.At > 0 && now - newest.At < Window ? newest.Offset : null;
        }
    }

    // Few buckets and many ids, so that chains are long.
    private static KeyDigest Digest(int id) => new((ulong)id, (ulong)(id % 7) + 1);
}
