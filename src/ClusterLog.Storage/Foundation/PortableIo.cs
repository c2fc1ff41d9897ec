namespace ClusterLog.Storage.Foundation;

/// <summary>
/// Chooses between Linux system calls and the portable implementation. The override is an environment variable so that it also reaches
/// brokers that read no configuration: those of `dev` and of TestCluster.
/// </summary>
internal static class PortableIo
{
    public const string Variable = "CLUSTERLOG_PORTABLE_IO";

    /// <summary>The variable's value when storage was first used.</summary>
    public static string Setting { get; } = Environment.GetEnvironmentVariable(Variable) ?? "";

    public static bool IsSelected { get; } = !OperatingSystem.IsLinux() || Parse(Setting) == true;

    /// <summary>Returns whether the text forces portable I/O, or null if it is invalid.</summary>
    public static bool? Parse(string text) => text.Trim().ToUpperInvariant() switch
    {
        "1" or "TRUE" => true,
        "" or "0" or "FALSE" => false,
        _ => null,
    };
}
