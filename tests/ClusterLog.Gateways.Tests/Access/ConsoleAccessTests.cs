using System.Text.RegularExpressions;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Kafka.Shares;
using Microsoft.AspNetCore.Components;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>Renders each page as a user. Its buttons call the native APIs as that user too.</summary>
[Trait("Category", "Sweep")]
public sealed partial class ConsoleAccessTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const string Describe = "Describe Cluster *";

    // A tenant's administrator is sent from the overview to the tenants.
    private const string Redirected = "redirected";

    private static readonly AccessTable Table = new(["AccessDenied"],
    [
        Of("/", Describe) with { NotFound = Redirected },
        Of("/brokers", Describe),
        Of("/partitions", Describe),
        Of("/connections", Describe) with { Lists = AccessScene.Creator },
        Of("/topics", "Describe Topic b-shop") with { Lists = "b-shop" },
        Of("/topics/view?name=$", "Describe Topic b-shop"),
        Of("/groups", "Describe Group b-shop") with { Lists = "b-shop" },
        Of("/groups/view?name=$", "Describe Group b-shop"),
        Of("/queues", "Describe Subscription b-shop") with { Lists = "b-shop" },
        Of("/queues/view?name=$", "Describe Subscription b-shop"),
        Of("/queues/record?name=$&topic=$&record=0-0", "Read Subscription b-shop, Read Topic b-shop"),
        Of("/dead-letters", "Describe Subscription b-shop") with { Lists = "b-shop" },
        Of("/dead-letters/view?name=$-work", "Describe Subscription b-shop-work, Read Topic b-shop-work.dead")
            .WithDeadLetter(),
        Of("/dead-letters/letter?name=$-work&record=0-0",
            "Describe Subscription b-shop-work, Read Topic b-shop-work.dead")
            .WithDeadLetter(),
        Of("/channels", "Describe Channel b-shop") with { Lists = "b-shop" },
        Of("/transactions", "Describe TransactionalId b-shop") with { Lists = "b-shop" },
        Of("/exchanges", "Describe Topic b-shop-x") with { Lists = "b-shop" },
        Of("/exchanges/view?name=$-x", "Describe Topic b-shop-x") with { NotFound = "UnknownTopic" },
        Of("/policies", "") with { OpenBecause = "The management API filters the list." },
        Of("/definitions", "") with { OpenBecause = "It loads nothing." },
        Of("/sns", "Describe Topic sns.b-shop") with { Lists = "b-shop" },
        Of("/sns/view?name=$", "Describe Topic sns.b-shop") with { NotFound = "UnknownTopic" },
        Of("/push", "Describe Subscription b-shop-push") with { Lists = "b-shop" },
        Of("/schemas", "Read Subject b-shop") with { Lists = "b-shop" },
        Of("/schemas/view?name=$", "Read Subject b-shop"),
        Of("/settings", "DescribeConfigs Cluster *"),
        Of("/tiering", Describe),
        Of("/backups", Describe),
        Of("/links", Describe),
        Of("/links/view?name=$", Describe) with { Expected = "UnknownLink" },
        Of("/access-keys", Describe) with { Lists = AccessCluster.Stranger },
        Of("/users", Describe) with { Lists = "b-shop" },
        Of("/acls", Describe) with { Lists = "User:ann" },
        Of("/quotas", Describe) with { Lists = AccessScene.Creator },
        Of("/tenants", Describe) with { Lists = "b-shop" },
        Of("/audit", Describe),
        Of("/{*Address}", "") with { OpenBecause = "It says only that the page does not exist." },
        new("/login", "", GetLoginPageAsync) { OpenBecause = "It is the login." },
    ]);

    public static TheoryData<string> Operations => Table.Names;

    [Fact]
    public void Table_CoversEveryPage() => Table.AssertCovers(RendererOf(cluster).Pages.Keys);

    [Theory]
    [MemberData(nameof(Operations), DisableDiscoveryEnumeration = true)]
    public Task Page_NeedsItsRights_AndRevealsNoOtherName(string name) => Table.CheckAsync(cluster, name);

    [Theory]
    [InlineData(AccessScene.Creator, true)]
    [InlineData(AccessCluster.OtherAdministrator, false)]
    public async Task UsersPage_RoleAdmin_IsNotListedForATenantsAdministrator(string user, bool isListed)
    {
        var page = await RenderAsync(cluster, user, "/users");

        Assert.Equal(Answer.Ok, page.Code);
        Assert.Equal(isListed, page.Text.Contains("Role%3Aadmin", StringComparison.Ordinal));
    }

    [Fact]
    public async Task DeadLettersPage_ShowsWhatAShareConsumerRejected()
    {
        const string Queue = AccessScene.Own;
        await cluster.Scene.RestoreAsync();
        await cluster.GrantAsync(["Read Group b-shop", "Read Topic b-shop", "Read Subscription b-shop"]);
        using var caller = await KafkaCaller.OpenAsync(new(cluster, AccessCluster.User, Queue));
        var id = cluster.Host.Metadata.Snapshot.Topics[Queue].Id;
        var fetched = (ShareFetchResponse)await caller.AskAsync(
            new ShareFetchRequest(Queue, "m", 0, 60_000, 1, 1 << 20, 1, 1, 0, false, [new(id, [new(0, [])])], []));
        var offset = fetched.Topics[0].Partitions[0].Acquired[0].First;
        AcknowledgedRange rejected = new(offset, offset, [AcknowledgeType.Reject]);

        await caller.AskAsync(new ShareAcknowledgeRequest(Queue, "m", -1, false, [new(id, [new(0, [rejected])])]));

        Assert.Equal(Answer.Ok, caller.Last.Code);
        await GatewayCluster.UntilAsync(async () =>
            (await RenderAsync(cluster, AccessScene.Creator, $"/dead-letters/view?name={Queue}")).Text
                .Contains("rejected by a share consumer", StringComparison.Ordinal));
    }

    private static PageRenderer RendererOf(AccessCluster cluster) =>
        new(cluster.Services, static condition => GatewayCluster.UntilAsync(condition));

    private static Operation Of(string url, string rights) =>
        new(url.Split('?')[0], rights, call => RenderAsync(call.Cluster, call.User, call.Fill(url)));

    private static async Task<Answer> GetLoginPageAsync(Call call) => new(
        Answer.Ok,
        await call.Cluster.Http.GetStringAsync(
            new Uri($"https://{call.Cluster.Host.HttpEndPoint}/login"), AccessCluster.Token));

    private static async Task<Answer> RenderAsync(AccessCluster cluster, string userName, string url)
    {
        var (html, failure) = await RendererOf(cluster).RenderAsync(userName, AccessCluster.Password, url);
        var code = failure switch
        {
            null => Answer.Ok,
            ClusterLogException error => $"{error.Code}",
            NavigationException => Redirected,
            var other => $"{other}",
        };
        return new(code, GeneratedIds().Replace(html, ""));
    }

    [GeneratedRegex(@" (id|for|aria-[a-z]+|blazor:[\w:]+)=""[^""]*""")]
    private static partial Regex GeneratedIds();
}
