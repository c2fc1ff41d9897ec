using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterLog.Backup;
using ClusterLog.Client;
using ClusterLog.Client.Testing;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Cli.Tests.Backups;

[Trait("Category", "Sweep")]
public sealed class LocationTests : BackupTestBase
{
    [Fact]
    public async Task Location_OfTwoClusters_KeepsTheirBackupsApart()
    {
        await ProduceAsync(Record("a"));
        var first = ClusterOf(await BackupAsync("create"));
        Assert.Equal((await Client.Admin.GetClusterStatusAsync(Token)).UniqueId, first);
        using var repository = Intercept(static _ => Task.CompletedTask);
        var running = await repository.BeginAsync(first, DateTimeOffset.UnixEpoch, Token);
        await ReplaceClusterAsync();
        await Client.Admin.CreateTopicAsync("t", cancellationToken: Token);
        await ProduceAsync(Record("b"));
        await BackupAsync("create");
        var second = ClusterOf(await BackupAsync("create"));

        // The other cluster's backups neither end a running one nor count for its retention.
        await repository.RequireStartedAsync(running, first, Token);
        var pruned = await RunAsync(0, "prune", "--keep", "1");
        Assert.Contains($"{first} are not pruned", pruned.Error, StringComparison.Ordinal);
        await repository.AbandonAsync(running, Token);
        await BackupAsync("prune", "--keep", "1");
        Assert.Equal([first, second], await ListAsync());

        var alternating = await repository.BeginAsync(first, DateTimeOffset.UnixEpoch, Token);
        await AssertFailsAsync("Choose one with --cluster-id", "restore");
        await repository.AbandonAsync(alternating, Token);
        await AssertFailsAsync($"Cluster {second} is the restore target", "restore");
        var verified = await RunAsync(0, "verify");
        Assert.Contains($"Verifying the backup of cluster {second}", verified.Error, StringComparison.Ordinal);
        await BackupAsync("restore", "--topic", "t", "--as", "own");
        await BackupAsync("restore", "--topic", "t", "--as", "other", "--cluster-id", first);
        Assert.Equal(("0b", "0a"), (await ReadAsync("own"), await ReadAsync("other")));

        await BackupAsync("prune", "--keep", "0", "--cluster-id", first);
        Assert.Equal([second], await ListAsync());
        Assert.Contains(second, Assert.Single(Files("*.segment")), StringComparison.Ordinal);
        await AssertFailsAsync($"no backup of cluster {first}", "verify", "--cluster-id", first);
        await RunAsync(2, "list", "--cluster-id", "prod");
    }

    [Fact]
    public async Task Restore_AfterASuccessorTookBackups_TakesTheNewest()
    {
        await ProduceAsync(Record("a"));
        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");
        await ProduceAsync(Record("b"));
        var successor = ClusterOf(await BackupAsync("create"));
        await ReplaceClusterAsync();

        var (_, error) = await RunAsync(0, "restore");

        Assert.Contains($"Restoring the backup of cluster {successor}", error, StringComparison.Ordinal);
        Assert.Equal("0a 1b", await ReadAsync("t"));
    }

    [Fact]
    public async Task Restore_OfAWholeCluster_PassesOverEmptyBackupsAndItsOwn()
    {
        await ProduceAsync(Record("a"));
        var lost = ClusterOf(await BackupAsync("create"));
        await ReplaceClusterAsync();
        var empty = ClusterOf(await BackupAsync("create"));
        await ReplaceClusterAsync();
        await Client.Admin.CreateTopicAsync("smoke", cancellationToken: Token);
        await BackupAsync("create");
        await Client.Admin.DeleteTopicAsync("smoke", cancellationToken: Token);

        Assert.Equal(lost, ClusterOf(await BackupAsync("restore")));
        Assert.Equal("0a", await ReadAsync("t"));

        using var repository = Intercept(static _ => Task.CompletedTask);
        await repository.BeginAsync(empty, DateTimeOffset.UnixEpoch, Token);
        await repository.BeginAsync(lost, DateTimeOffset.UnixEpoch, Token);
        await AssertFailsAsync("Choose one with --cluster-id", "restore");
        await BackupAsync("prune", "--keep", "0", "--cluster-id", lost);
        await repository.AbandonAsync((await repository.ListAsync(Token))[^1].Id, Token);
        await AssertFailsAsync("Each is empty or belongs to the target cluster", "restore");
    }

    [Fact]
    public async Task Location_OfRelease020_IsContinuedAndPruned()
    {
        await ProduceAsync(Record("a"));
        var cluster = ClusterOf(await BackupAsync("create"));
        await RemoveClusterIdAsync(cluster);
        Assert.Equal([cluster], await ListAsync());

        await ProduceAsync(Record("b"));
        var next = await BackupAsync("create");
        Assert.Equal(next.GetProperty("sizeBytes").GetInt64(), 2 * next.GetProperty("newBytes").GetInt64());
        Assert.Equal(1, (await BackupAsync("prune", "--keep", "1")).GetProperty("deleted").GetArrayLength());
        await BackupAsync("restore", "--topic", "t", "--as", "copy");
        Assert.Equal("0a 1b", await ReadAsync("copy"));

        await ReplaceClusterAsync();
        var other = ClusterOf(await BackupAsync("create"));
        await BackupAsync("prune", "--keep", "1", "--cluster-id", other);
        await BackupAsync("verify", "--cluster-id", cluster);
    }

    [Fact]
    public async Task Prune_AfterAKeyChange_KeepsTheSegmentsOfTheOldKeyWhileABackupHasIt()
    {
        string[] keys = [Path.Combine(Folder, "old"), Path.Combine(Folder, "new")];
        await ProduceAsync(Record("a"));
        foreach (var key in keys)
        {
            await File.WriteAllTextAsync(key, RandomNumberGenerator.GetHexString(64), Token);
            await BackupAsync("create", "--key-file", key);
        }

        await AssertFailsAsync("Pass it with --key-file", "prune", "--keep", "1");
        await BackupAsync("prune", "--keep", "2", "--key-file", keys[1]);
        Assert.Equal(2, Files("*.segment").Length);
        await BackupAsync("prune", "--keep", "1", "--key-file", keys[1]);
        Assert.Single(Files("*.segment"));
        await BackupAsync("verify", "--key-file", keys[1]);
    }

    [Fact]
    public async Task Prune_WithAKey_DeletesAnUnencryptedBackupOfRelease020()
    {
        await ProduceAsync(Record("a"));
        await RemoveClusterIdAsync(ClusterOf(await BackupAsync("create")));
        var key = await CreateKeyAsync("new");
        await BackupAsync("create", "--key-file", key);

        await BackupAsync("prune", "--keep", "1", "--key-file", key);

        Assert.Single(Files("*.manifest"));
        Assert.DoesNotContain("-plain", Assert.Single(Files("*.segment")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prune_BackupOfRelease020UnderAnotherKey_IsKeptWithAWarningAndDeletedAsUnknown()
    {
        var (leaked, key) = (await CreateKeyAsync("leaked"), await CreateKeyAsync("new"));
        await ProduceAsync(Record("a"));
        var old = await BackupAsync("create", "--key-file", leaked);
        await RemoveClusterIdAsync(ClusterOf(old), new([MasterKeyFile.Read(leaked)]));
        await BackupAsync("create", "--key-file", leaked, "--full");
        await BackupAsync("create", "--key-file", key);

        // As the schedule prunes.
        var (_, error) = await RunAsync(0, "prune", "--keep", "1", "--key-file", key, "--cluster-id", ClusterOf(old));

        Assert.Contains($"another cluster's: {old.GetProperty("id")}.", error, StringComparison.Ordinal);
        Assert.Contains("--cluster-id unknown --keep 0", error, StringComparison.Ordinal);
        Assert.Equal((2, 2), (Files("*.manifest").Length, Files("*.segment").Length));
        Assert.Equal(1, (await BackupAsync("list", "--cluster-id", "unknown")).GetProperty("backups").GetArrayLength());
        await RunAsync(2, "prune", "--keep", "1", "--cluster-id", "unknown");

        await BackupAsync("prune", "--keep", "0", "--cluster-id", "unknown", "--key-file", key);

        Assert.Equal((1, 1), (Files("*.manifest").Length, Files("*.segment").Length));
        await BackupAsync("verify", "--key-file", key);
    }

    [Theory]
    [InlineData("backups", ".started is no longer in")]
    [InlineData("data", ".segment is no longer in")]
    public async Task Create_WhileFilesVanish_WritesNoManifest(string folder, string message)
    {
        await Client.Admin.CreateTopicAsync("u", cancellationToken: Token);
        await ProduceAsync(Record("a"), Record("b", "u"));
        var puts = 0;
        using var repository = Intercept(_ => ++puts == 2
            ? Task.Run(() => Directory.Delete(Path.Combine(Folder, folder), recursive: true), Token)
            : Task.CompletedTask);

        var writer = new BackupWriter(Client.Access, repository, new(1, Assert.Fail));
        var error = await Assert.ThrowsAsync<IOException>(() => writer.CreateAsync(isFull: false, Token));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.Empty(Files("*.manifest"));
    }

    [Fact]
    public async Task Create_WhenAnotherClusterAnswers_WritesNoManifest()
    {
        await using var other = await TestCluster.StartAsync(cancellationToken: Token);
        await using var otherClient = other.CreateClient();
        await ProduceAsync(Record("a"));
        var answering = Client;
        using var repository = Intercept(_ => Task.FromResult(answering = otherClient));
        var writer = new BackupWriter(Client.Access, repository, new(1, Assert.Fail))
        {
            ReadCluster = token => BackupWriter.ReadFrom(answering.Access)(token),
        };

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => writer.CreateAsync(isFull: false, Token));

        Assert.Contains("now belong to cluster", error.Message, StringComparison.Ordinal);
        Assert.Empty(Files("*.manifest"));
    }

    [Fact]
    public async Task FindId_InDamagedMetadata_GivesAnIdOrNone()
    {
        var intact = (await BackupWriter.ReadFrom(Client.Access)(Token)).State.ToArray();
        var random = new Random(46);
        for (var i = 0; i < 500; i++)
        {
            var bytes = intact[..random.Next(1, intact.Length + 1)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var id = ClusterIdentity.FindId(new(bytes));
            Assert.True(id is null || ClusterIdentity.IsId(id), $"Seed 46, case {i}: {id}");
        }
    }

    private static string ClusterOf(JsonElement backup) => backup.GetProperty("clusterId").GetString()!;

    private async Task<string[]> ListAsync() =>
        [.. (await BackupAsync("list")).GetProperty("backups").EnumerateArray().Select(ClusterOf)];

    private async Task<string> CreateKeyAsync(string name)
    {
        var path = Path.Combine(Folder, name);
        await File.WriteAllTextAsync(path, RandomNumberGenerator.GetHexString(64), Token);
        return path;
    }

    // Rewrites the only backup as release 0.2.0 wrote it.
    private async Task RemoveClusterIdAsync(string cluster, DataCipher? cipher = null)
    {
        using var repository = Intercept(static _ => Task.CompletedTask);
        var file = await repository.FindAsync(null, Token);
        var manifest = file.ReadManifest(cipher);
        var partition = Assert.Single(manifest.Partitions);
        var segment = Assert.Single(partition.Segments);
        partition = partition with { Segments = [segment with { Key = Old(segment.Key) }] };
        var (id, key) = (file.ReadSummary().Id, cipher is null ? "null" : $"\"{ManifestFile.KeyIdOf(cipher)}\"");
        var summary = Encoding.UTF8.GetBytes($$"""
            {"format":1,"id":"{{id}}","keyId":{{key}},"topics":1,"partitions":1,"sizeBytes":1,"newBytes":1}
            """);
        var encoded = ManifestFile.Encode(file.ReadSummary(), manifest with { Partitions = [partition] }, null);
        var body = encoded[(Array.IndexOf(encoded, (byte)'\n') + 1)..^SHA256.HashSizeInBytes];
        byte[] content = [.. summary, (byte)'\n', .. cipher?.Encrypt(body, summary) ?? body];
        await File.WriteAllBytesAsync(Files("*.manifest").Single(), [.. content, .. SHA256.HashData(content)], Token);
        await File.WriteAllBytesAsync(Files("*.started").Single(), [], Token);
        var folder = Directory.GetDirectories(Folder, $"*-{cluster}", SearchOption.AllDirectories).Single();
        Directory.Move(folder, Old(folder));

        string Old(string path) => path.Replace($"-{cluster}", "", StringComparison.Ordinal);
    }
}
