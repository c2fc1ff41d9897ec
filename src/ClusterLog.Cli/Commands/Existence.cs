using System.CommandLine;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`--if-exists` and `--if-not-exists`. The request is always sent, because checking first would race with other clients.</summary>
internal static class Existence
{
    /// <summary>The option of a command that creates something.</summary>
    public static Option<bool> IfNotExists(string kind) =>
        new("--if-not-exists") { Description = $"Succeed if the {kind} already exists, and leave it unchanged" };

    /// <summary>The option of a command that deletes something.</summary>
    public static Option<bool> IfExists(string kind) => new("--if-exists") { Description = $"Succeed if the {kind} does not exist" };

    /// <summary>Sends a request; returns false if it fails with <paramref name="code"/> and that is tolerated.</summary>
    public static async Task<bool> TryAsync(Func<Task> request, ErrorCode code, bool isTolerated)
    {
        try
        {
            await request();
            return true;
        }
        catch (ClusterLogException error) when (isTolerated && error.Code == code)
        {
            return false;
        }
    }
}
