using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterLog.Backup;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Tests.Backups;

public sealed class SecretTests : BackupTestBase
{
    private const string Lacks = "The backup is not encrypted, so it lacks ";

    private static readonly SnsSubscriptionDefinition Hook = new("news", "http", "http://u:sns-token@127.0.0.1/");

    private string _accessKeyId = "";

    [Fact]
    public async Task Backup_WithoutAKey_HoldsNoSecretAndItsRestoreNamesEach()
    {
        var secrets = await CreateSecretsAsync();
        var whole = (await BackupWriter.ReadFrom(Client.Access)(Token)).State;
        Assert.Equal(secrets.Keys, FindIn(whole.ToArray(), secrets));

        var (output, error) = await RunAsync(0, "create");

        Assert.Contains("leaves out 5 secrets", error, StringComparison.Ordinal);
        Assert.Equal("omitted", JsonElement.Parse(output).GetProperty("secrets").GetString());
        using var repository = Intercept(static _ => Task.CompletedTask);
        var manifest = (await repository.FindAsync(null, Token)).ReadManifest(null);
        var states = manifest.Partitions.Select(static one => one.State);
        byte[][] contents = [manifest.Metadata, .. states, .. Files("*").Select(File.ReadAllBytes)];
        Assert.Empty(contents.SelectMany(content => FindIn(content, secrets)));

        await ReplaceClusterAsync();
        Assert.Equal(
            [
                $"access key '{_accessKeyId}' of user 'ann'",
                "the password of user 'ann'",
                "the push URL and signing secret of subscription 'q'",
                "the secret catalog entry secret/app of topic 't'",
                $"HTTP subscription {Hook.Id} of 'sns.news'",
            ],
            LackingIn(await BackupAsync("restore")).Select(static line => line.Split(". ")[0]));

        // A user without a password would accept a token with its name.
        Assert.True(Assert.Single(await Client.Admin.Security.ListUsersAsync(Token)).HasPassword);
        Assert.Empty(await Client.Admin.Security.ListAccessKeysAsync(Token));
        var catalog = await Client.Admin.Catalog.ListAsync(cancellationToken: Token);
        Assert.Equal(
            ["clusterlog.topic-owner", SnsSubscriptionDefinition.DetachedKind, SnsTopicDefinition.Kind],
            catalog.Select(static entry => entry.Key.Kind));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Restore_WithoutAKey_KeepsTheBacklogOfAnHttpSubscriptionUntilItsTopicIsDeleted()
    {
        await CreateSecretsAsync();
        await Client.Admin.CreateTopicAsync("sns.news.dead", cancellationToken: Token);
        await ProduceAsync(Record("a", Hook.Destination));
        await BackupAsync("create");
        await ReplaceClusterAsync();

        var lacking = LackingIn(await BackupAsync("restore"));

        var line = Assert.Single(lacking, static line => line.Contains(Hook.Id, StringComparison.Ordinal));
        Assert.Contains($"wait in queue '{Hook.Destination}'", line, StringComparison.Ordinal);
        Assert.Equal("0a", await ReadAsync(Hook.Destination));
        await Client.Admin.Routes.DeleteAsync(new SnsTopicDefinition(Hook.Topic), Token);
        var topics = (await Client.Admin.ListTopicsAsync(Token)).Select(static topic => topic.Name);
        Assert.DoesNotContain(topics, static name => name.StartsWith("sns.", StringComparison.Ordinal));
        Assert.Equal("q", Assert.Single(await Client.Admin.ListSubscriptionsAsync(Token)).Name);
    }

    [Fact]
    public async Task Backup_WithAKey_HidesEverySecretAndRestoresIt()
    {
        var secrets = await CreateSecretsAsync();
        var keyFile = Path.Combine(Folder, "key");
        await File.WriteAllTextAsync(keyFile, RandomNumberGenerator.GetHexString(64), Token);

        var created = await BackupAsync("create", "--key-file", keyFile);

        Assert.Equal("encrypted", created.GetProperty("secrets").GetString());
        Assert.Empty(Files("*").SelectMany(path => FindIn(File.ReadAllBytes(path), secrets)));
        Assert.DoesNotContain("\"metadata\"", File.ReadAllText(Files("*.manifest")[0]), StringComparison.Ordinal);
        await ReplaceClusterAsync();
        var (output, error) = await RunAsync(0, "restore", "--key-file", keyFile);
        Assert.Empty(LackingIn(JsonElement.Parse(output)));
        Assert.Contains("'q' pushes to 127.0.0.1:80, which is not in this cluster's", error, StringComparison.Ordinal);
        Assert.DoesNotContain("-token", error, StringComparison.Ordinal);
        await AssertClusterHasAsync(secrets);
    }

    [Fact]
    public async Task Backup_FromABrokerThatCannotOmitSecrets_WarnsAndRestoresWhole()
    {
        var secrets = await CreateSecretsAsync();
        List<string> warnings = [];
        using var repository = Intercept(static _ => Task.CompletedTask);
        var writer = new BackupWriter(Client.Access, repository, new(1, warnings.Add))
        {
            ReadCluster = BackupWriter.ReadFrom(Client.Access),
        };

        await writer.CreateAsync(isFull: false, Token);

        Assert.Contains("holds the cluster's secrets", Assert.Single(warnings), StringComparison.Ordinal);
        await ReplaceClusterAsync();
        Assert.Equal("plaintext", (await BackupAsync("restore")).GetProperty("secrets").GetString());
        await AssertClusterHasAsync(secrets);
    }

    private static IEnumerable<string> FindIn(byte[] content, Dictionary<string, byte[]> secrets) =>
        secrets.Where(secret => content.AsSpan().IndexOf(secret.Value) >= 0).Select(static secret => secret.Key);

    private static IEnumerable<string> LackingIn(JsonElement restored) => restored.GetProperty("notRestored")
        .EnumerateArray()
        .Select(static line => line.GetString()!)
        .Where(static line => line.StartsWith(Lacks, StringComparison.Ordinal))
        .Select(static line => line[Lacks.Length..]);

    private async Task AssertClusterHasAsync(Dictionary<string, byte[]> secrets)
    {
        var state = (await BackupWriter.ReadFrom(Client.Access)(Token)).State;
        Assert.Equal(secrets.Keys, FindIn(state.ToArray(), secrets));
    }

    private async Task<Dictionary<string, byte[]>> CreateSecretsAsync()
    {
        var admin = Client.Admin;
        var verifier = ScramVerifier.Derive(
            ScramMechanism.Sha256, "password", RandomNumberGenerator.GetBytes(16), ScramVerifier.IterationsMin);
        var user = new SecurityChange(SecurityAction.CreateUser, "ann") { Verifiers = [verifier] };
        await new CoordinatorClient(Client.Access, "")
            .CallAsync<AlterSecurityRequest, AlterSecurityResponse>(new(1, user, 0), Token);
        var accessKey = await admin.Security.CreateAccessKeyAsync("ann", Token);
        _accessKeyId = accessKey.Id;
        await admin.CreateSubscriptionAsync("q", "t", cancellationToken: Token);
        var signing = await admin.Push.SetAsync("q", new(new("http://127.0.0.1/path-token?query-token")), null, Token);
        await admin.Routes.CreateAsync(new SnsTopicDefinition(Hook.Topic), Token);
        await admin.Queues.CreateAsync(Hook.Destination, cancellationToken: Token);
        await admin.Push.SetAsync(Hook.Destination, new(new("http://127.0.0.1/sns-token")), null, Token);
        await admin.Catalog.ChangeAsync(
            [
                CatalogChange.Put(Hook.ToEntry() with { OwnerSubscription = Hook.Destination }),
                CatalogChange.Put(new(new("secret/app", AclResourceType.Topic, "t"), "app-token"u8.ToArray())),
            ],
            Token);
        return new()
        {
            ["salt"] = verifier.Salt.ToArray(),
            ["stored key"] = verifier.StoredKey.ToArray(),
            ["server key"] = verifier.ServerKey.ToArray(),
            ["access key"] = Encoding.UTF8.GetBytes(accessKey.Secret!),
            ["push secret"] = Convert.FromBase64String(signing["whsec_".Length..]),
            ["push path"] = "path-token"u8.ToArray(),
            ["push query"] = "query-token"u8.ToArray(),
            ["SNS endpoint"] = "sns-token"u8.ToArray(),
            ["catalog"] = "app-token"u8.ToArray(),
        };
    }
}
