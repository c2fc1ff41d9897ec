namespace ClusterLog.Protocol.Text;

/// <summary>Expands "~" in paths that no shell has seen: quoted arguments, --option=~/x, variables and files.</summary>
internal static class HomePath
{
    /// <summary>
    /// Replaces a leading "~" component with the user's home directory, unless the path exists as written. Earlier versions
    /// created a directory named "~", and a broker must still find its data there.
    /// </summary>
    public static string Expand(string path) => Path.Exists(path)
        ? path
        : Expand(path, Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));

    /// <summary>Replaces a leading "~" component with <paramref name="home"/>, unless that is empty.</summary>
    public static string Expand(string path, string home) => path switch
    {
        _ when home.Length == 0 => path,
        "~" => home,
        ['~', var separator, .. var rest] when separator == '/' || separator == Path.DirectorySeparatorChar => Path.Join(home, rest),
        _ => path,
    };
}
