using System.CommandLine;
using System.Globalization;

namespace ClusterLog.Cli.Commands;

/// <summary>Arguments that are whole numbers.</summary>
internal static class NumberArgument
{
    /// <summary>Makes an argument that is 0 or more.</summary>
    public static Argument<long> Create(string name, string description) => new(name)
    {
        Description = description,
        HelpName = name,
        CustomParser = static result => Options.Read(result, "a whole number, 0 or more", static (string text, out long value) =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value)),
    };

    /// <summary>Makes an argument whose range the broker checks.</summary>
    public static Argument<int> Unchecked(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = static result => Options.Read(result, "a whole number", static (string text, out int value) =>
            int.TryParse(text, CultureInfo.InvariantCulture, out value)),
    };
}
