using System.Text.RegularExpressions;

namespace ClusterLog.Storage.Objects;

/// <summary>A place in Azure Blob Storage, written as <c>azure://account/container/prefix</c>.</summary>
/// <param name="Prefix">Empty, or ending with '/'.</param>
internal sealed partial record AzureLocation(string Account, string Container, string Prefix)
{
    /// <summary>Null if the text is no valid location of this kind.</summary>
    public static AzureLocation? Parse(string location)
    {
        var match = Url().Match(location);
        if (!match.Success)
        {
            return null;
        }

        // Azure drops the dots at the end of a folder's name, so two prefixes could mean one place.
        var folders = match.Groups["path"].Value.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (Array.Exists(folders, static folder => folder.EndsWith('.')))
        {
            return null;
        }

        var prefix = string.Concat(folders.Select(static folder => folder + "/"));
        return new(match.Groups["account"].Value, match.Groups["container"].Value, prefix);
    }

    // Azure takes a backslash for a slash. A question mark would begin a signature, and locations are not secret.
    [GeneratedRegex(
        @"^(?i:azure)://(?<account>[a-z0-9]{3,24})/(?<container>[a-z0-9][a-z0-9-]{1,61}[a-z0-9])(?<path>/[^\\?]*)?\z")]
    private static partial Regex Url();
}
