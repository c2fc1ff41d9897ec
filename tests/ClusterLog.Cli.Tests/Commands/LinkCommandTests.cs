using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class LinkCommandTests(LinkedClusters sites) : IClassFixture<LinkedClusters>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Promote_CopiedTopic_BecomesWritable()
    {
        await sites.MirrorAsync("move", "--bandwidth 50MiB");
        await sites.RunAsync("link check move");
        var again = await sites.JsonAsync("link create move --clusterlog SOURCE --topic x --if-not-exists");
        Assert.Equal("none", (string?)again["action"]);
        await sites.UntilAsync("move", static one => one.LagRecords == 0);
        var link = await sites.JsonAsync("link describe move");
        Assert.Equal("clusterlog", (string?)link["protocol"]);
        Assert.Equal("copying", (string?)link["mirrors"]![0]!["state"]);
        Assert.Equal(2, (int?)link["mirrors"]![0]!["partitions"]![0]!["sourceEndOffset"]);
        Assert.Matches(@"move +0 +2 +2 +0 ", (await sites.RunAsync("link describe move --partitions")).Output);
        Assert.Matches(@"move +clusterlog ", (await sites.RunAsync("link list")).Output);
        await sites.RunAsync("link delete move --yes", ExitCode.Failed);
        await sites.RunAsync("link promote move", ExitCode.Usage);

        Assert.Equal("promoted", (string?)(await sites.JsonAsync("link promote move --yes"))["mirrors"]![0]!["state"]);
        await sites.RunAsync("produce move", input: "c\n");
        await sites.RunAsync("link delete move --yes");
        Assert.Equal("a\nb\nc\n", (await sites.RunAsync("consume move --from earliest")).Output);
    }

    [Fact]
    public async Task Promote_AgainAfterALateRecord_NamesItAndFails()
    {
        await sites.MirrorAsync("late");
        await sites.RunAsync("link promote late --yes");
        await sites.RunAsync("produce late -b SOURCE", input: "c\n");

        var again = await sites.RunAsync("link promote late --yes", ExitCode.Failed);

        Assert.Contains("error: topic late: The source has offsets 2 to 2", again.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Promote_InterruptedWhileItWaits_IsCancelled()
    {
        // A local topic with records that the link selects holds up a promotion of the whole link.
        await sites.RunAsync("topic create held-local");
        await sites.RunAsync("produce held-local", input: "a\n");
        await sites.RunAsync("topic create held-local -b SOURCE");
        await sites.MirrorAsync("held");
        await sites.UntilAsync("held", static link => link.Findings.Any(static one => one.Name == "held-local"));
        using var stop = new CancellationTokenSource();
        var promotion = sites.RunAsync("link promote held --yes", ExitCode.Interrupted, stop: stop.Token);
        await sites.UntilAsync("held", static link => link.Mirrors is [{ State: MirrorState.Promoting }]);
        await stop.CancelAsync();

        Assert.Contains("The promotion was cancelled", (await promotion).Error, StringComparison.Ordinal);
        Assert.StartsWith("error: topic held-local: ", (await promotion).Error, StringComparison.Ordinal);
        var link = await sites.Client.Admin.Links.DescribeAsync("held", Cancelled);
        Assert.Equal((MirrorState.Copying, false), (link.Mirrors[0].State, link.IsEnding));
        var check = await sites.RunAsync("link check held", ExitCode.Failed);
        Assert.Contains("error: topic held-local: ", check.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failover_PausedLink_AsksAndReportsTheLoss()
    {
        await sites.MirrorAsync("lost");
        await sites.UntilAsync("lost", static link => link.OffsetsReadAtMs > 0);
        await sites.UntilFirstCopyAsync("lost");
        await sites.RunAsync("link pause lost");
        var refused = await sites.RunAsync("link failover lost", ExitCode.Failed, answer: "n\n");
        Assert.Contains("MAY BE LOST AFTER", refused.Error, StringComparison.Ordinal);
        Assert.Equal("copying", (string?)(await sites.JsonAsync("link describe lost"))["mirrors"]![0]!["state"]);

        var report = await sites.RunAsync("link failover lost", answer: "y\n");
        Assert.Matches(@"lost +0 +2 +0 +20\d\d-", report.Output);
        Assert.Matches(@"Group offsets copied as of: 20\d\d-", report.Output);
    }

    [Fact]
    public async Task OtherCommands_Mirror_ShowItAndLeaveItAlone()
    {
        await sites.MirrorAsync("shown");
        await sites.RunAsync("subscription create shown-jobs --topic shown");
        Assert.Matches(@"shown +1 +1 +\d +shown\n", (await sites.RunAsync("topic list")).Output);
        Assert.Matches("Read-only mirror of link shown", (await sites.RunAsync("topic describe shown")).Output);
        Assert.Matches(@"shown-jobs \(mirror\)", (await sites.RunAsync("queue list")).Output);
        Assert.Equal("shown", (string?)(await sites.JsonAsync("queue count shown-jobs"))["mirrorLink"]);
        Assert.Matches("is a mirror of link", (await sites.RunAsync("queue count shown-jobs")).Error);
        Assert.Matches("ReadOnlyMirror", (await sites.RunAsync("produce shown", ExitCode.Failed)).Error);
        Assert.DoesNotMatch(@"mirror\.link", (await sites.RunAsync("export --only topics --prefix shown")).Output);

        var file = Path.Combine(sites.Target.Folder, "shown.yaml");
        await File.WriteAllTextAsync(file, "topics: [{name: shown, partitions: 4}]", Cancelled);
        Assert.Matches("left unchanged", (await sites.RunAsync($"apply --file {file}")).Error);
        await File.WriteAllTextAsync(file, "topics: []\nqueues: []", Cancelled);
        var pruned = await sites.RunAsync($"apply --file {file} --prune --prefix shown --yes");
        Assert.Matches("kept topic shown, which is a mirror", pruned.Error);
        Assert.Matches("is a mirror of link", (await sites.RunAsync("subscription describe shown-jobs")).Error);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Apply_OnTheStandbyFirst_LeavesTheQueueToTheLink()
    {
        var file = Path.Combine(sites.Target.Folder, "both.yaml");
        const string Queues = """
            exchanges: [{name: both-x}]
            queues:
              - {name: both, protocol: sqs, attributes: {VisibilityTimeout: SECONDS}}
              - {name: both-amqp, protocol: amqp, arguments: {x-dead-letter-exchange: both-x}}
            """;
        await sites.RunAsync("link create both --clusterlog SOURCE --topic both* --no-check");
        foreach (var seconds in new[] { "40", "50" })
        {
            await File.WriteAllTextAsync(file, Queues.Replace("SECONDS", seconds, StringComparison.Ordinal), Cancelled);
            await sites.RunAsync($"apply --file {file}");
            await sites.RunAsync($"apply --file {file} -b SOURCE");

            // The link takes a queue over only while it is the same on both sites.
            await sites.UntilAsync("both", _ => CreationIdOn(sites.Target) == CreationIdOn(sites.Source));
        }

        await sites.RunAsync("produce both -b SOURCE", input: "a\n");
        await sites.RunAsync("link promote both --yes");

        Assert.Equal("a\n", (await sites.RunAsync("consume both --from earliest")).Output);
        Assert.Matches(@"VisibilityTimeout: \W?50", (await sites.RunAsync("export --prefix both")).Output);
        var original = (await sites.RunAsync("subscription describe both-amqp -o json -b SOURCE")).Output;
        var buffer = original.Split('"').First(static text => text.Contains("._dlx-", StringComparison.Ordinal));
        Assert.Matches(buffer, (await sites.RunAsync("subscription describe both-amqp -o json")).Output);

        static long? CreationIdOn(TestCluster site) =>
            site.HostOf(1).Metadata.Snapshot.Subscriptions.GetValueOrDefault("both")?.CreationId;
    }

    [Fact]
    public async Task CheckCreateAndPromote_ExcludedTopic_NameIt()
    {
        const string Source = "--clusterlog SOURCE --topic part* --exclude-topic part.left";
        const string Message = "The link excludes these topics: part.left";
        await sites.RunAsync("topic create part --partitions 1 -b SOURCE");
        await sites.RunAsync("topic create part.left --partitions 1 -b SOURCE");

        var text = (await sites.RunAsync($"link check {Source}")).Output;
        var json = (await sites.JsonAsync($"link check {Source}"))["findings"]!.AsArray();
        var created = (await sites.RunAsync($"link create part {Source}")).Error;
        await sites.UntilFirstCopyAsync("part");
        var promoted = (await sites.RunAsync("link promote part --yes")).Error;

        Assert.Contains(json, static finding => (string?)finding!["message"] == Message);
        Assert.All(
            [text, created, promoted],
            static report => Assert.Contains($"info: omitted: {Message}\n", report, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Create_SourceIsRefused_CreatesNothing()
    {
        var line = $"link create self --clusterlog {sites.Target.Bootstrap[0]} --topic t";
        Assert.Contains("--no-check", (await sites.RunAsync(line, ExitCode.Failed)).Error, StringComparison.Ordinal);
        await sites.RunAsync("link describe self", ExitCode.Failed);
    }

    [Fact]
    public async Task Alter_SomeOptions_KeepsTheOthers()
    {
        await sites.RunAsync(
            "link create edit --clusterlog SOURCE --topic e1 --topic e2 --exclude-group g --no-acls --no-check "
            + "--source-user ann --source-password-file -",
            input: "secret\n");
        Assert.Null((await sites.JsonAsync("link describe edit"))["lagRecords"]);
        await Task.WhenAll(
            sites.RunAsync("link alter edit --add-topic e3*"),
            sites.RunAsync("link alter edit --remove-topic e1"),
            sites.RunAsync("link alter edit --bandwidth 1KiB"));
        await sites.RunAsync("link alter edit --remove-topic e9", ExitCode.Usage);

        var link = (await sites.Client.Admin.Links.DescribeAsync("edit", Cancelled)).Definition;
        Assert.Equal(["e2", "e3*"], link.Topics);
        Assert.Equal(["g"], link.ExcludedGroups);
        Assert.Equal((1024, false, "ann"), (link.BytesPerSecond, link.CopiesAcls, link.User));
        await sites.RunAsync("link alter edit --acls --source-user  --exclude-group ");
        link = (await sites.Client.Admin.Links.DescribeAsync("edit", Cancelled)).Definition;
        Assert.Equal((true, "", 0), (link.CopiesAcls, link.User, link.ExcludedGroups.Count));
    }

    [Fact]
    public async Task Create_Pkcs12Identity_IsConvertedToPem()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=link", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        var (file, password) = (Path.Combine(sites.Target.Folder, "link.p12"), Path.Combine(sites.Target.Folder, "pw"));
        await File.WriteAllBytesAsync(file, certificate.Export(X509ContentType.Pkcs12, "secret"), Cancelled);
        await File.WriteAllTextAsync(password, "secret\n", Cancelled);

        // The broker accepts only the unencrypted PEM key of the certificate.
        await sites.RunAsync("link create tls --clusterlog SOURCE --topic t --no-check "
            + $"--source-cert-file {file} --source-tls-password-file {password}");
        await sites.RunAsync("link pause tls");
        var link = (await sites.Client.Admin.Links.DescribeAsync("tls", Cancelled)).Definition;
        Assert.Equal((true, certificate.ExportCertificatePem()), (link.UsesTls, link.ClientCertificate));
    }

    [Fact]
    public async Task Create_TokenUrl_ChoosesOAuthUntilItIsCleared()
    {
        await sites.RunAsync(
            "link create oauth --kafka SOURCE --topic t --no-check --source-user app --source-password-file - "
            + $"--source-token-url http://{sites.Source.Bootstrap[0]}/token --source-token-scope kafka "
            + "--source-sasl-extensions a=b,c=d",
            input: "secret\n");
        await sites.RunAsync("link pause oauth");
        await sites.RunAsync("link alter oauth --bandwidth 1KiB");
        var link = (await sites.Client.Admin.Links.DescribeAsync("oauth", Cancelled)).Definition;
        Assert.Equal(("OAUTHBEARER", "kafka", "a=b,c=d"), (link.Mechanism, link.TokenScope, link.SaslExtensions));

        await sites.RunAsync("link alter oauth --source-token-url  --source-password-file -", input: "other\n");
        link = (await sites.Client.Admin.Links.DescribeAsync("oauth", Cancelled)).Definition;
        Assert.Equal("", link.Mechanism + link.TokenUrl + link.TokenScope + link.SaslExtensions);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Check_SecuredSource_NeedsItsCaAndALogin()
    {
        using var ca = CertificateAuthority.OpenOrCreate(sites.Target.Folder, TimeProvider.System);
        var password = Path.Combine(sites.Target.Folder, "source-password");
        await File.WriteAllTextAsync(password, "a long test password", Cancelled);
        await using var source = await TestCluster.StartAsync(new() { Configure = Secure }, Cancelled);
        while (!source.HostOf(1).Metadata.Snapshot.Security.HasAdmin)
        {
            // Until then the broker refuses logins, and a check does not retry.
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancelled);
        }

        var (certificate, key) = ca.IssueClient("admin");
        var check = $"link check --clusterlog {source.Bootstrap[0]} --topic *";
        var (tls, login) = ($"--source-ca-file {ca.CaFile}", $"--source-user admin --source-password-file {password}");

        await sites.RunAsync($"{check} {tls} {login}");
        await sites.RunAsync($"{check} {tls} {login} --source-mechanism plain");
        await sites.RunAsync($"{check} {tls} --source-cert-file {certificate} --source-key-file {key}");

        await sites.RunAsync($"{check} {tls}", ExitCode.Failed);
        var untrusted = await sites.RunAsync($"{check} --source-tls {login}", ExitCode.Failed);
        Assert.Contains("certificate", untrusted.Output, StringComparison.Ordinal);

        void Secure(BrokerOptions broker)
        {
            (broker.Tls.CertificateFile, broker.Tls.KeyFile) = ca.IssueBroker("broker", ["127.0.0.1"]);
            (broker.Tls.CaFile, broker.Tls.ClientMode) = (ca.CaFile, TlsMode.Optional);
            broker.Authentication.Mode = AuthenticationMode.Required;
            broker.Authentication.AdminPasswordFile = password;
        }
    }

    [Theory]
    [InlineData("link create a --topic t", "--kafka HOST:PORT")]
    [InlineData("link create a --kafka SOURCE", "Give --topic")]
    [InlineData("link create a --kafka SOURCE --clusterlog SOURCE --topic t", "either")]
    [InlineData("link create a --kafka SOURCE --topic t --source-user u", "CLUSTERLOG_SOURCE_PASSWORD")]
    [InlineData("link create a --kafka SOURCE --topic t --source-ca-file ", "--source-ca-file needs a value")]
    [InlineData("link check", "--kafka HOST:PORT")]
    [InlineData("link alter a", "Give what to change")]
    public async Task RunAsync_IncompleteLine_IsAUsageError(string line, string expected) =>
        Assert.Contains(expected, (await sites.RunAsync(line, ExitCode.Usage)).Error, StringComparison.Ordinal);
}
