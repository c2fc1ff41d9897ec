using System.CommandLine;
using ClusterLog.Protocol.Text;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Server.Commands;

/// <summary>`keygen`: generates a master key for encryption at rest.</summary>
internal static class KeygenCommand
{
    private const string Examples =
        """
        Never overwrites a file. Keep the key off the data disks and back it up: the data cannot be read without it.

        Examples:
          clusterlog-server keygen /etc/clusterlog/master.key
        """;

    public static Command Create(ServerConsole console)
    {
        var file = new Argument<string>("FILE") { Description = "The key file to create." };
        var command = new CommandWithExamples("keygen", "Generate a master key for encryption at rest.", Examples) { file };
        command.SetAction(parsed => Execute(HomePath.Expand(parsed.GetValue(file)!), console));
        return command;
    }

    /// <summary>Creates a key file, with mode 0600 on Unix, and returns the key's id once the file is durable.</summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public static uint WriteKey(string path)
    {
        var key = EncryptionKey.Generate();
        SecretFile.Create(path, MasterKeyFile.Encode(key));
        return key.Id;
    }

    private static int Execute(string path, ServerConsole console)
    {
        try
        {
            console.Output.WriteLine($"Wrote master key {WriteKey(path):x8} to {path}. Back it up: encrypted data cannot be read without it.");
            return ExitCode.Stopped;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            console.Error.WriteLine($"clusterlog-server: cannot create the key file: {error.Message}");
            return ExitCode.Usage;
        }
    }
}
