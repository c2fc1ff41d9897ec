using System.CommandLine;
using ClusterLog.Protocol.Text;
using ClusterLog.Server.Configuration;
using ClusterLog.Storage.Checking;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Server.Commands;

/// <summary>`check`: verifies the data directory of a broker that does not run, and changes nothing.</summary>
internal sealed class CheckCommand
{
    private static readonly Setting KeyFile = SettingTable.Find("Encryption.KeyFile")!;

    private const string Examples =
        """
        Verifies the checksums and consistency of every file, and changes nothing. This is more thorough than
        startup recovery, but never required: a broker isolates corruption automatically.

        Exits with 0 if the data is intact, 1 if it is corrupt, and 2 if it cannot be checked: the broker is
        running, the encryption key is missing or wrong, or this is not a data directory of a supported version.

        Examples:
          clusterlog-server check /var/lib/clusterlog
          clusterlog-server check /disk1/clusterlog /disk2/clusterlog
        """;

    private readonly Argument<string[]> _directories = new("DIR")
    {
        Description = "One or more data directories.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _keyFile = new(KeyFile.Option!)
    {
        Description = $"Master key of encrypted directories. Default: {KeyFile.Variable}.",
        HelpName = "FILE",
    };

    private readonly ServerConsole _console;

    private CheckCommand(ServerConsole console) => _console = console;

    public static Command Create(ServerConsole console)
    {
        var check = new CheckCommand(console);
        var command = new CommandWithExamples("check", "Verify the data directory of a stopped broker.", Examples)
        {
            check._directories,
            check._keyFile,
        };
        command.SetAction(check.Execute);
        return command;
    }

    // Each is checked, whatever is wrong with another; the worst decides.
    private int Execute(ParseResult parsed)
    {
        var directories = parsed.GetValue(_directories)!;
        var keyFile = parsed.GetValue(_keyFile) ?? _console.Variables[KeyFile.Variable] as string ?? "";
        var encryption = new EncryptionOptions { KeyFile = HomePath.Expand(keyFile) };
        var code = ExitCode.Stopped;
        foreach (var directory in directories)
        {
            if (directories.Length > 1)
            {
                _console.Output.WriteLine($"{directory}:");
            }

            code = Math.Max(code, Check(HomePath.Expand(directory), encryption));
        }

        return code;
    }

    private int Check(string directory, EncryptionOptions encryption)
    {
        try
        {
            return Write(DirectoryCheck.Run(directory, NullLogger.Instance, encryption));
        }
        catch (Exception error) when (error is DataDirectoryException or IOException or UnauthorizedAccessException)
        {
            _console.Error.WriteLine($"clusterlog-server: cannot check: {error.Message}");
            return ExitCode.Usage;
        }
    }

    private int Write(CheckResult result)
    {
        foreach (var line in result.Lines())
        {
            _console.Output.WriteLine(line);
        }

        return result.Findings.Count == 0 ? ExitCode.Stopped : ExitCode.Failed;
    }
}
