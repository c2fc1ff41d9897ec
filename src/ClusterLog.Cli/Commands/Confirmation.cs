using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>For what cannot be undone: asks, and where nobody can answer wants --yes.</summary>
internal static class Confirmation
{
    /// <summary>The option that answers before the question.</summary>
    public static Option<bool> Option() =>
        new("--yes", "-y") { Description = "Do not ask for confirmation. Required if standard input is not a terminal" };

    /// <summary>Whether the user agrees; says so where not.</summary>
    /// <param name="context">Where to ask.</param>
    /// <param name="confirmed">Whether the option was given: then nobody is asked.</param>
    /// <param name="action">What is done, as the beginning of a sentence: "Deleting topic 'a'".</param>
    /// <param name="question">Without a question mark: "Delete topic 'a'".</param>
    /// <param name="otherwise">What is said where the user does not agree: "Nothing was deleted."</param>
    /// <param name="cancellationToken">Ends the waiting for an answer.</param>
    public static async Task<bool> IsGivenAsync(
        CommandContext context, bool confirmed, string action, string question, string otherwise, CancellationToken cancellationToken)
    {
        if (confirmed)
        {
            return true;
        }

        if (!context.Console.IsInputTerminal)
        {
            throw new UsageException($"{action} needs --yes when standard input is not a terminal.");
        }

        var answer = await context.Console.AskAsync($"{question}? [y/N] ", cancellationToken);
        if (answer?.Trim().ToUpperInvariant() is "Y" or "YES")
        {
            return true;
        }

        await context.Console.Error.WriteLineAsync(otherwise);
        return false;
    }
}
