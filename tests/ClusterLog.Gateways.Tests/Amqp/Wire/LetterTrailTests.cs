using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class LetterTrailTests
{
    private static readonly LetterTrail Trail = new LetterTrail("in", ["k", "cc"], [])
        .Add("q", LetterTrail.Rejected, 1_000, "dlx", null)
        .Add("wait", "expired", 2_000, "", "q");

    [Fact]
    public void Parse_MutatedHeader_GivesNothingOrADeliverableMessage()
    {
        var parsed = 0;
        for (var seed = 0; seed < 500; seed++)
        {
            if (LetterTrail.Parse(Samples.Mutate(Trail.Encode(), 0, new Random(seed))) is { } trail)
            {
                var message = new Message("", "");
                Deaths.Apply(message, trail.Add("q", "maxlen", 3_000, "", null));
                var error = Record.Exception(() => message.WriteContent(new FrameWriter(), 1, Frame.BytesMax));
                Assert.True(error is null, $"Seed {seed}: {error}");
                parsed++;
            }
        }

        Assert.InRange(parsed, 1, 499);
    }

    [Fact]
    public void Apply_HistoryOfAnEarlierRelease_IsContinued()
    {
        FieldTable earlier = new()
        {
            ["queue"] = Field.Of("q"),
            ["reason"] = Field.Of("rejected"),
            ["count"] = Field.Of(4L),
        };
        var message = new Message("", "")
        {
            Headers = new() { ["x-death"] = Field.Of([Field.Of(earlier)]), ["x-first-death-queue"] = Field.Of("old") },
        };

        Deaths.Apply(message, Trail);

        var deaths = message.Headers.Find("x-death").Items().Select(static one => one.Table!);
        Assert.Equal(
            [("wait", 1), ("q", 5)],
            deaths.Select(static one => (one.Find("queue").Text, one.Find("count").Integer)));
        Assert.Equal(("old", "q"), (message.Headers.Find("x-first-death-queue").Text, message.RoutingKey));
    }
}
