using System.CommandLine;
using ClusterLog.Backup;
using ClusterLog.ObjectStorage;
using ClusterLog.Protocol.Text;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Cli.Commands;

/// <summary>The options of the backup commands.</summary>
internal sealed class BackupFlags
{
    public const int ParallelDefault = 2;

    private const string Locations = "A directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX";

    public BackupFlags(CliHost host)
    {
        To.Required = From.Required = Keep.Required = true;
        Topic = new VirtualHostOption.NameOption(host, takesPatterns: false, "--topic")
        {
            Description = "Restore only this topic",
            HelpName = "TOPIC",
            MustExist = false,
        };
    }

    public Option<string?> To { get; } = Options.Text("--to", "LOCATION", Locations);

    public Option<string?> From { get; } = Options.Text("--from", "LOCATION", Locations);

    public Option<string?> Endpoint { get; } = Options.Text("--s3-endpoint", "URL", "An S3-compatible service. Default: AWS_ENDPOINT_URL, or AWS");

    public Option<string?> KeyFile { get; } = Options.Text("--key-file", "FILE", "The backup's encryption key, as written by clusterlog-server keygen");

    public Option<int?> Parallel { get; } = Options.Integer("--parallel", $"Concurrent transfers. Default: {ParallelDefault}", 1, 16);

    public Option<bool> Full { get; } = new("--full") { Description = "Copy all records again instead of reusing earlier backups" };

    public Option<string?> Id { get; } = Options.Text("--id", "ID", "The backup. Default: the newest");

    public Option<string?> ClusterId { get; } = Options.Text(
        "--cluster-id",
        "ID",
        "Consider only the backups of this cluster, as shown by backup list, or 'unknown' for those without one");

    public Option<string> Topic { get; }

    public Option<string?> As { get; } = Options.Text("--as", "NAME", "A new name for that topic");

    public Option<int?> Replicas { get; } = Options.Integer("--replicas", "Replicas per partition. Default: as backed up, up to the number of brokers", 1);

    public Option<bool> KeepAges { get; } = new("--keep-ages")
    {
        Description = "Count retention from the original append times, which deletes records that have expired since",
    };

    public Option<int?> Keep { get; } =
        Options.Integer("--keep", "How many of each cluster's newest backups to keep. 0 needs --cluster-id", 0);

    public string? ClusterIdOf(ParseResult parse) => parse.GetValue(ClusterId) switch
    {
        null => null,
        StoredBackup.UnknownCluster => StoredBackup.UnknownCluster,
        var id when ClusterIdentity.IsId(id.ToLowerInvariant()) => id.ToLowerInvariant(),
        var id => throw new UsageException(
            $"--cluster-id must be 16 hexadecimal digits or 'unknown'; found '{PrintableText.Shorten(id)}'."),
    };

    public BackupRepository Open(ParseResult parse)
    {
        try
        {
            var cipher = parse.GetValue(KeyFile) is { } path ? new DataCipher([MasterKeyFile.Read(path)]) : null;
            RequireNoFile(parse.GetResult(To) is null ? null : parse.GetValue(To));
            return new(ObjectStores.Open(parse.GetValue(parse.GetResult(To) is null ? From : To)!, parse.GetValue(Endpoint)), cipher);
        }
        catch (Exception error) when (error is ArgumentException or DataDirectoryException)
        {
            throw new UsageException(error.Message);
        }
    }

    private static void RequireNoFile(string? location)
    {
        for (var path = location; !string.IsNullOrEmpty(path); path = Path.GetDirectoryName(path))
        {
            if (File.Exists(path))
            {
                throw new IOException($"--to needs a directory, but '{PrintableText.Shorten(path)}' is a file.");
            }
        }
    }
}
