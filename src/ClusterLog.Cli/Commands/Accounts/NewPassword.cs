using System.CommandLine;
using ClusterLog.Cli.Records;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary>Reads a new password from a prompt, standard input or a file. Never from an argument, which other processes can see.</summary>
internal sealed class NewPassword
{
    public Option<string?> File { get; } =
        Options.Text("--new-password-file", "FILE", "Read the new password from a file. Default: standard input, or a prompt on a terminal");

    public Option<bool> None { get; } = new("--no-password") { Description = "Allow login only by certificate or token" };

    public async Task<string?> ReadAsync(AccountRun run)
    {
        var (path, console) = (run.Parse.GetValue(File), run.Context.Console);
        if (run.Parse.GetValue(None))
        {
            return path is null ? null : throw new UsageException("--no-password cannot be combined with --new-password-file.");
        }

        if (path is null or "-" && console.IsInputTerminal)
        {
            var password = await HiddenInput.AskAsync(console.Error, "New password: ", run.Cancel);
            return string.IsNullOrWhiteSpace(password) ? throw new UsageException("The password is empty.")
                : password == await HiddenInput.AskAsync(console.Error, "Repeat it: ", run.Cancel) ? password
                : throw new UsageException("The passwords do not match.");
        }

        using var input = InputFile.Open(path, console);
        return await PasswordText.ReadAsync(input.Stream, path is null or "-" ? "standard input" : $"'{path}'", run.Cancel);
    }
}
