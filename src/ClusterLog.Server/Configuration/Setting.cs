namespace ClusterLog.Server.Configuration;

/// <summary>
/// One thing that can be configured: what it is called in each source, and how its text is read and written.
/// </summary>
/// <param name="Path">The path in the JSON file, such as "Limits.FrameBytesMax".</param>
/// <param name="Option">The option of its own, such as "--broker-id"; null: only by --set.</param>
/// <param name="Description">What it does, for help and documents.</param>
/// <param name="Form">What its text must look like.</param>
/// <param name="Read">Its value, as an operator would write it.</param>
/// <param name="TryWrite">Takes a text; false where that does not have the <paramref name="Form"/>.</param>
internal sealed record Setting(
    string Path,
    string? Option,
    string Description,
    string Form,
    Func<ServerOptions, string> Read,
    Func<ServerOptions, string, bool> TryWrite)
{
    /// <summary>Whether nobody must be shown its value.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether there is no default.</summary>
    public bool IsRequired { get; init; }

    /// <summary>The default in words, where it depends on the machine.</summary>
    public string? DefaultText { get; init; }

    /// <summary>Explains why a text was rejected, where <see cref="Form"/> does not.</summary>
    public Func<string, string>? NoteFor { get; init; }

    /// <summary>The environment variable.</summary>
    public string Variable => SettingTable.VariablePrefix + Path.Replace(".", "__", StringComparison.Ordinal);

    /// <summary>What its default is, for documents.</summary>
    public string Default => DefaultText ?? (IsRequired ? "none, required" : Read(new ServerOptions()));

    /// <summary>Returns this setting with a rewrite that is applied to its text before parsing.</summary>
    public Setting Normalized(Func<string, string> rewrite) => this with { TryWrite = (options, text) => TryWrite(options, rewrite(text)) };

    public static Setting Choice<T>(
        string path, string? option, string description, Func<ServerOptions, T> get, Action<ServerOptions, T> set)
        where T : struct, Enum => SettingFormats.OfEnum(typeof(T))
            .ToSetting(path, option, description, options => get(options), (options, value) => set(options, (T)value));
}
