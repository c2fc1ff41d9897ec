using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client.Provisioning;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>The output of <c>apply</c>: a diff with a summary, or JSON.</summary>
internal sealed class ChangeReport(CliConsole console, bool isJson)
{
    public static string Lines(IEnumerable<ResourceChange> changes, Palette palette)
    {
        var text = new StringBuilder();
        foreach (var change in changes)
        {
            var (sign, tone) = change.Action switch
            {
                ChangeAction.Create => ('+', Tone.Good),
                ChangeAction.Update => ('~', Tone.Warning),
                _ => ('-', Tone.Bad),
            };
            text.Append(palette.Paint(tone, PrintableText.Escape($"{sign} {change.Kind} {change.Name}"))).Append('\n');
            foreach (var (name, from, to) in change.Properties)
            {
                var value = from is null ? to : $"{from} -> {to}";
                text.Append(PrintableText.Escape($"    {name}: {value}")).Append('\n');
            }
        }

        return text.ToString();
    }

    public Task WriteAsync(IReadOnlyList<ResourceChange> changes, bool isDryRun, CancellationToken cancellationToken)
    {
        // The changes have given names already.
        console.Palette.Names.IsVerbatim = true;
        if (isJson)
        {
            ChangeJson[] items =
            [
                .. changes.Select(static one =>
                    new ChangeJson(one.Action.ToString().ToLowerInvariant(), one.Kind, one.Name, one.Properties)),
            ];
            return console.WriteAsync(CliJson.Write(new AppliedJson(isDryRun, items)), cancellationToken);
        }

        var (created, updated, deleted) =
            (Count(ChangeAction.Create), Count(ChangeAction.Update), Count(ChangeAction.Delete));
        var summary = changes.Count == 0 ? "No changes."
            : isDryRun ? $"Dry run: {created} to create, {updated} to update, {deleted} to delete."
            : $"{created} created, {updated} updated, {deleted} deleted.";
        return console.WriteAsync(Lines(changes, console.Palette) + summary + "\n", cancellationToken);

        int Count(ChangeAction action) => changes.Count(change => change.Action == action);
    }

    /// <summary>One line each, in the form that editors and CI systems link to the file.</summary>
    public async Task WriteErrorsAsync(IReadOnlyList<DefinitionError> errors)
    {
        foreach (var error in errors)
        {
            await console.Error.WriteLineAsync(error.ToString());
        }

        var report = new ErrorReport("InvalidInput", "The definition has errors, so nothing was changed.", null);
        await console.Error.WriteLineAsync(ErrorText.Line(report, console.ErrorPalette));
    }
}

/// <summary>What <c>apply</c> changed, or in a dry run would change.</summary>
internal sealed record AppliedJson(bool DryRun, IReadOnlyList<ChangeJson> Changes);

/// <param name="Action"><c>create</c>, <c>update</c> or <c>delete</c>.</param>
internal sealed record ChangeJson(string Action, string Kind, string Name, IReadOnlyList<PropertyChange> Properties);
