using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Broker.Tests.State.Queues.Pending.PendingTable;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

public sealed class PendingModelTests
{
    [Fact]
    public void RandomChanges_WithRetriesAndRestarts_MatchTheModel()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var (random, model, hidden) = (new Random(seed), new PendingModel(), new HiddenOffsets());
            var real = new PendingTable();
            for (var step = 1; step <= 300; step++)
            {
                ChangeLog(random, model, hidden);
                real.Table.TrimTo(model.Start);
                (real.Now, real.Bounds) = (model.Now, new(model.Start, model.End) { Hidden = hidden });
                var (change, expected) = Draw(random, model, real, request: step);
                Assert.Equal((seed, step, expected), (seed, step, real.Apply(change)));
                if (random.Next(10) == 0)
                {
                    real.Restart();
                    Assert.Equal((seed, step, expected), (seed, step, real.Apply(change)));
                }

                Assert.Equal((seed, step, Describe(model)), (seed, step, Describe(real)));
            }
        }
    }

    private static void ChangeLog(Random random, PendingModel model, HiddenOffsets hidden)
    {
        model.Now += random.Next(3);
        model.End += random.Next(3);
        model.Start = Math.Min(model.End, model.Start + (random.Next(15) == 0 ? random.Next(12) : 0));
        model.Next = Math.Max(model.Next, model.Start);
        if (random.Next(6) == 0 && model.Start < model.End)
        {
            var offset = random.NextInt64(model.Start, model.End);
            model.Hidden.Add(offset);
            hidden.TryAdd([(offset, offset + 1)]);
        }
    }

    private static (PendingChange, string) Draw(Random random, PendingModel model, PendingTable real, long request)
    {
        var (consumer, count, budget) = ($"c{random.Next(4)}", random.Next(1, 6), real.Budget);
        long[] offsets = [.. Enumerable.Range(0, count).Select(_ => Math.Max(0, model.Next + random.Next(-25, 4)))];
        var scan = new PendingClaim(ClaimKind.Scan, consumer, [], random.Next(2) * offsets[0], count)
        {
            IdleMinMs = random.Next(2) * random.Next(60),
            OffsetsOnly = random.Next(4) == 0,
        };
        var own = new PendingClaim(ClaimKind.Own, consumer, [], scan.From, count);
        var claim = scan with
        {
            Kind = ClaimKind.Offsets,
            Offsets = offsets,
            IdleMs = random.Next(2) * random.Next(50),
            DeliveredAtMs = random.Next(5) == 0 ? random.Next(2_000) : -1,
            Deliveries = random.Next(5) == 0 ? random.Next(9) : -1,
            Forces = random.Next(4) == 0,
            AdvanceTo = random.Next(10) == 0 ? offsets[0] : 0,
        };
        return random.Next(20) switch
        {
            < 7 => (real.Deliver(request, consumer, count), model.Deliver(consumer, count)),
            < 10 => (real.Ack(request, offsets), model.Ack(offsets)),
            < 13 => (new ClaimChange(Id, request, budget, claim), model.Claim(claim)),
            < 15 => (new ClaimChange(Id, request, budget, scan), model.Scan(scan)),
            < 17 => (new ClaimChange(Id, request, budget, own), model.Scan(own)),
            17 => (new ConsumerChange(Id, request, budget, consumer, Deletes: false), model.Create(consumer)),
            18 => (new ConsumerChange(Id, request, budget, consumer, Deletes: true), model.Delete(consumer)),
            _ => (new PositionChange(Id, request, budget, offsets[0], -1), model.SetPosition(offsets[0])),
        };
    }

    private static string Describe(PendingModel model)
    {
        var kept = model.Entries.Keys.Where(offset => offset >= model.Start).Append(model.Next).Min();
        var consumers = model.Consumers.Select(name => (name, model.Entries.Count(one => one.Value.Consumer == name)));
        var entries = model.Entries.Select(static one => (one.Key, one.Value));
        return $"{model.Next} {kept} {model.Entries.Count} {string.Concat(consumers)} {string.Concat(entries)}";
    }

    private static string Describe(PendingTable real)
    {
        var (queue, pending) = (real.Queue, real.Pending);
        var consumers = pending.Holders.Select(static holder => (holder.Name, holder.Count));
        var entries =
            from run in pending.Within(0)
            from i in Enumerable.Range(0, (int)run.Count)
            select (run.First + i, (run.Holder.Name, run.At, run.Deliveries));
        return $"{queue.Next} {queue.LowWatermark} {pending.Count} {string.Concat(consumers)} {string.Concat(entries)}";
    }
}
