using ClusterLog.Broker.State.Groups;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>What an assignment is promised to be, for any members, topics, subscriptions and racks.</summary>
public sealed class AssignorTests
{
    private static readonly Config Config = Config.QuickThrowOnFailure.WithMaxTest(500);

    private static Arbitrary<int> Seeds => Arb.From(Gen.Choose(0, int.MaxValue));

    [Fact]
    public void Assign_ToMembersThatSubscribeToTheSame_IsEvenWithoutAMoveTooMany() => Prop.ForAll(Seeds, seed =>
    {
        var (racks, topics) = Draw(new Random(seed), areEqual: true);
        var shares = Assignor.Assign(racks, topics);
        var loads = Loads(racks, shares);
        Assert.Equal(topics.Sum(static topic => topic.Holders.Length), loads.Sum());
        Assert.InRange(loads.Max() - loads.Min(), 0, 1);
        Assert.Equal(FewestMoves(racks.Length, topics), Moves(topics, shares));
    }).Check(Config);

    [Fact]
    public void Assign_ToAnyMembers_LeavesNobodyWithTwoMoreThanWhoCouldTakeOne() => Prop.ForAll(Seeds, seed =>
    {
        var (racks, topics) = Draw(new Random(seed), areEqual: false);
        var shares = Assignor.Assign(racks, topics);
        var loads = Loads(racks, shares);
        for (var i = 0; i < topics.Length; i++)
        {
            var subscribers = topics[i].Subscribers;
            Assert.All(shares[i], owner => Assert.True(subscribers.Length == 0 ? owner == -1 : subscribers.Contains(owner)));
            Assert.All(shares[i].Where(static owner => owner >= 0), owner =>
                Assert.True(loads[owner] <= subscribers.Min(member => loads[member]) + 1));
        }

        // And there it stays.
        SharedTopic[] again = [.. topics.Select((topic, i) => topic with { Holders = shares[i] })];
        Assert.Equal(shares, Assignor.Assign(racks, again));
        Assert.Equal(shares, Assignor.Assign(racks, topics));
    }).Check(Config);

    [Fact]
    public void Assign_WithRacks_CostsNeitherBalanceNorMoves() => Prop.ForAll(Seeds, seed =>
    {
        var (racks, topics) = Draw(new Random(seed), areEqual: true);
        var near = Assignor.Assign(racks, topics);
        var anywhere = Assignor.Assign([.. racks.Select(static _ => "")], topics);
        Assert.Equal(Loads(racks, anywhere).Order(), Loads(racks, near).Order());
        Assert.Equal(Moves(topics, anywhere), Moves(topics, near));
    }).Check(Config);

    [Fact]
    public void Assign_OfNewPartitionsToMembersInAllRacks_IsNear()
    {
        // Leaders as they come, and not in turn.
        var racks = new[] { "a", "b", "c", "a", "b", "c" };
        var led = "aabbccaabbcc".Select(static rack => $"{rack}").ToArray();
        var shares = Assignor.Assign(racks, [new SharedTopic([0, 1, 2, 3, 4, 5], [.. led.Select(static _ => -1)], led)]);
        Assert.All(shares[0].Zip(led), pair => Assert.Equal(pair.Second, racks[pair.First]));
    }

    [Fact]
    public void Assign_WithMoreInOneRack_GivesWhatIsLeftOverToWhoIsNear()
    {
        var shares = Assignor.Assign(["a", "b"], [new SharedTopic([0, 1], [-1, -1, -1], ["b", "a", "b"])]);
        Assert.Equal([1, 0, 1], shares[0]);
    }

    [Fact]
    public void Assign_OfSeveralTopics_GivesEachMemberSomeOfEach()
    {
        int[] both = [0, 1];
        var shares = Assignor.Assign(["", ""], [Held(both, 10, by: 0), Held(both, 4, by: 0)]);
        Assert.Equal((5, 2), (shares[0].Count(static owner => owner == 1), shares[1].Count(static owner => owner == 1)));
        shares = Assignor.Assign(["", ""], [Held(both, 10, by: -1), Held(both, 4, by: -1)]);
        Assert.Equal((5, 2), (shares[0].Count(static owner => owner == 1), shares[1].Count(static owner => owner == 1)));
    }

    private static SharedTopic Held(int[] subscribers, int partitions, int by) =>
        new(subscribers, [.. Enumerable.Repeat(by, partitions)], []);

    private static (string[] Racks, SharedTopic[] Topics) Draw(Random random, bool areEqual)
    {
        string[] racks = [.. Enumerable.Range(0, random.Next(1, 12)).Select(_ => random.Next(4) switch { 0 => "", var rack => $"{rack}" })];
        int[][] subscribers = [.. Enumerable.Range(0, areEqual ? 1 : 4).Select(_ =>
            Enumerable.Range(0, racks.Length).Where(_ => areEqual || random.Next(2) == 0).ToArray())];

        // Some favour one member, as after many have left.
        SharedTopic[] topics = [.. Enumerable.Range(0, random.Next(1, 8)).Select(_ =>
        {
            var favourite = random.Next(-1, racks.Length);
            int[] holders = [.. Enumerable.Range(0, random.Next(1, 30)).Select(_ => random.Next(2) == 0 ? favourite : random.Next(-1, racks.Length))];
            return new SharedTopic(
                subscribers[random.Next(subscribers.Length)], holders, [.. holders.Select(_ => $"{random.Next(1, 4)}")]);
        })];
        return (racks, topics);
    }

    private static int[] Loads(string[] racks, int[][] shares) =>
        [.. Enumerable.Range(0, racks.Length).Select(member => shares.Sum(share => share.Count(owner => owner == member)))];

    private static int Moves(SharedTopic[] topics, int[][] shares) =>
        topics.Select((topic, i) => topic.Holders.Zip(shares[i]).Count(static pair => pair.First >= 0 && pair.First != pair.Second)).Sum();

    /// <summary>Who has most keeps one more than the others, as many as do; what is above that has to go.</summary>
    private static int FewestMoves(int members, SharedTopic[] topics)
    {
        var held = Enumerable.Range(0, members)
            .Select(member => topics.Sum(topic => topic.Holders.Count(holder => holder == member)))
            .OrderDescending();
        var (each, more) = int.DivRem(topics.Sum(static topic => topic.Holders.Length), members);
        return held.Select((count, place) => Math.Max(0, count - each - (place < more ? 1 : 0))).Sum();
    }
}
