using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Acls;
using ClusterLog.Links.Local;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Tests.Acls;

public sealed class AclPlanTests
{
    private static readonly string[] Names = ["a", "aa", "ab", "aba", "b", "ba", "bb"];
    private static readonly string[] Patterns = ["*", "*", "*", "a*", "a*", "ab*", "b*", "a", "aba", "ba"];

    [Theory]
    [InlineData("*", "", "*", "*")]
    [InlineData("a*", "", "*", "a*")]
    [InlineData("*", "", "a*", "a*")]
    [InlineData("a*", "", "b*", "")]
    [InlineData("a*", "b", "a*", "a*")]
    [InlineData("a*", "aba", "a*", "aa ab")]
    [InlineData("a*", "aba", "aba", "")]
    [InlineData("*a", "", "*", "aa ab")]
    public void Plan_OfAnAllow_NarrowsItToTheLink(string filter, string local, string rule, string expected)
    {
        var plan = Plan([Rule(rule)], filter, ["aa", "ab"], local.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(expected, TextOf(plan));
    }

    [Fact]
    public void Plan_OfClusterRights_CopiesOnlyIdempotentWrite()
    {
        var all = Enum.GetValues<AclOperation>()
            .Select(static one => new AclEntry("User:*", AclResourceType.Cluster, "*", one))
            .ToList();

        var plan = Plan([.. all, .. all.Select(static acl => acl with { IsDeny = true })], "*", [], []);

        Assert.Equal([AclOperation.IdempotentWrite], plan.Wanted.Select(static acl => acl.Operation).Distinct());
        Assert.Equal(all.Count - 1, plan.Findings.Count);
    }

    [Fact]
    public void Plan_OfAllGroups_InAClusterWithOtherTopics_CoversOnlyTheCopiedGroups()
    {
        var rule = Rule("*") with { ResourceType = AclResourceType.Group };

        Assert.Equal("*", TextOf(Plan([rule], "a*", ["aa"], [])));
        Assert.Equal("g", TextOf(Plan([rule], "a*", ["aa"], ["b"])));
    }

    [Theory]
    [InlineData(AclResourceType.Group, "g*", false, false, "g")]
    [InlineData(AclResourceType.Group, "g*", true, true, "g")]
    [InlineData(AclResourceType.Group, "g*", true, false, "g*")]
    [InlineData(AclResourceType.Group, "g1", false, false, "")]
    [InlineData(AclResourceType.Group, "g1", true, false, "g1")]
    [InlineData(AclResourceType.TransactionalId, "g*", false, false, "")]
    [InlineData(AclResourceType.TransactionalId, "g*", true, true, "")]
    [InlineData(AclResourceType.TransactionalId, "h*", false, true, "h*")]
    public void Plan_OfARuleThatReachesALocalName_KeepsItOnlyForClientsOfTheLinksTopics(
        AclResourceType type, string name, bool isPresent, bool isActive, string expected)
    {
        var operation = type == AclResourceType.Group ? AclOperation.Read : AclOperation.Write;
        AclEntry[] rules = [Rule(name) with { ResourceType = type, Operation = operation }];

        var plan = Plan(rules, "a*", ["aa"], ["b"], isPresent ? rules : [], names: [new("g1", false, isActive)]);

        Assert.Equal(expected, TextOf(plan));
        Assert.Equal(expected != name, plan.Findings.Count > 0);
    }

    [Fact]
    public void Plan_AfterATopicIsPromoted_KeepsItsRightsAndTakesNoNewDeny()
    {
        AclEntry[] owned = [Rule("a*"), Rule("app") with { ResourceType = AclResourceType.Group }];

        var revoked = Plan([], "a*", ["ab"], ["aa"], owned, ["aa"]);
        var denied = Plan([.. owned, Rule("a*") with { IsDeny = true }], "a*", ["ab"], ["aa"], owned, ["aa"]);

        Assert.Equal("aa app", TextOf(revoked));
        Assert.Equal("!ab a* app", TextOf(denied));
    }

    [Fact]
    public void Plan_OfRandomRules_DecidesAsTheSourceOnMirrors_AndNeverMoreElsewhere()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var source = random.GetItems(Patterns, 4).Select(one => Rule(one) with { IsDeny = random.Next(3) == 0 })
                .ToArray();
            var (filter, local) = (random.GetItems(Patterns, 1)[0], Names.Where(_ => random.Next(5) == 0).ToArray());
            var selected = Names.Except(local).Where(new LinkFilter([filter], []).Matches);
            var copied = selected.Where(_ => random.Next(3) > 0).ToArray();

            // The local topics are there before the link, or are created under its rules.
            AclEntry[] owned = seed % 2 == 0 ? [] : [.. Plan(source, filter, copied, []).Wanted];
            var here = Plan(source, filter, copied, local, owned).Wanted;

            foreach (var name in Names)
            {
                var (wasAllowed, isAllowed) = (Allows(source, name), Allows(here, name));
                var isRight = copied.Contains(name) ? isAllowed == wasAllowed
                    : local.Contains(name) ? !here.Any(acl => NameScope.Of(acl).Covers(name))
                    : wasAllowed || !isAllowed;
                Assert.True(isRight, $"Seed {seed}, topic {name}.");
            }
        }
    }

    private static bool Allows(IEnumerable<AclEntry> acls, string topic) =>
        new AclSet([.. acls]).Allows(new("ann", [], "*", AclOperation.Read), AclResourceType.Topic, topic);

    private static AclEntry Rule(string name) => AclText.ToEntry("ann", AclResourceType.Topic, name, AclOperation.Read);

    private static string TextOf(AclPlan plan) => string.Join(' ', plan.Wanted
        .Select(static acl => $"{(acl.IsDeny ? "!" : "")}{acl.ResourceName}{(acl.IsPrefix ? "*" : "")}")
        .Order(StringComparer.Ordinal));

    private static AclPlan Plan(
        AclEntry[] source,
        string filter,
        string[] mirrors,
        string[] local,
        AclEntry[]? owned = null,
        string[]? promoted = null,
        LocalName[]? names = null)
    {
        var topics = mirrors.Concat(local)
            .Select(static name => KeyValuePair.Create(name, new TopicInfo(name, 1, [], new(1), 1)));
        var snapshot = MetadataSnapshot.Empty with { Topics = MetadataSnapshot.Empty.Topics.AddRange(topics) };
        var link = new LinkInfo(1, new("link", LinkProtocol.Kafka, [], [filter]))
            .With(mirrors.Concat(promoted ?? []).Select(static name => new MirrorInfo(name, Guid.Empty)));
        var resources = new LinkResources(snapshot, link, mirrors.ToHashSet())
        {
            SourceGroups = ["g", "*"],
            LocalGroups = names ?? [],
            LocalTransactionalIds = names ?? [],
        };
        return new(source, resources, (owned ?? []).ToHashSet(), promoted ?? []);
    }
}
