namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// Declares a broker setting. Its name is the property's path from <see cref="CoreOptions"/>, and its default is the
/// initial value. A number with "Bytes" in its name is a size.
/// </summary>
[AttributeUsage(AttributeTargets.Property, AllowMultiple = true)]
internal sealed class SettingAttribute(string description) : Attribute
{
    /// <summary>The text of the help and the reference page.</summary>
    public string Description => description;

    /// <summary>On a section whose type is shared: the property of that section that this declares.</summary>
    public string? Of { get; set; }

    /// <summary>The lowest value, as an operator writes it. Bounds that depend on other settings are rules.</summary>
    public string? Min { get; set; }

    public string? Max { get; set; }

    /// <summary>Its own command-line option, such as "--broker-id".</summary>
    public string? Flag { get; set; }

    public TextRewrite Text { get; set; }

    /// <summary>What its text must look like, if its type does not say enough.</summary>
    public string? Form { get; set; }

    /// <summary>The default in words, if the initial value does not show it.</summary>
    public string? DefaultText { get; set; }

    public bool IsRequired { get; set; }

    public bool IsSecret { get; set; }
}

/// <summary>How a setting's text is rewritten before it is parsed.</summary>
internal enum TextRewrite
{
    AsGiven,
    Trimmed,

    /// <summary>A leading ~ is the home directory, here and in the next two.</summary>
    File,
    Location,
    Paths,

    /// <summary>It may start with http://.</summary>
    HttpAddress,
}
