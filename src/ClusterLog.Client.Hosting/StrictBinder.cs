using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace ClusterLog.Client.Hosting;

/// <summary>
/// Binds options without the standard binder's silent mistakes: it ignores misspelled keys and lists given as one string, appends to
/// lists instead of replacing them, and reads the duration "30" as 30 days.
/// </summary>
internal static class StrictBinder
{
    /// <summary>Overwrites the properties of <paramref name="options"/> that the section names, and returns it.</summary>
    /// <param name="subsections">Keys that belong to other options.</param>
    /// <exception cref="InvalidOperationException">A key is unknown or a value is malformed.</exception>
    public static T Bind<[DynamicallyAccessedMembers(Trimming.Options)] T>(
        IConfigurationSection section, T options, params string[] subsections)
        where T : class
    {
        if (!string.IsNullOrEmpty(section.Value))
        {
            throw Invalid(section, "expected a section, not a value");
        }

        var type = typeof(T);
        var properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance);
        foreach (var setting in section.GetChildren().Where(child => !subsections.Contains(child.Key, StringComparer.OrdinalIgnoreCase)))
        {
            var name = setting.Key;
            var property = Array.Find(properties, one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                ?? throw Invalid(setting, $"{type.Name} has no such option");
            if (setting.Exists())
            {
                property.SetValue(options, Read(setting, property.PropertyType, property.GetValue(options)));
            }
        }

        return options;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only simple values are converted.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Only simple values are converted.")]
    private static object? Read(IConfigurationSection setting, Type type, object? current)
    {
        if (type == typeof(RetryPolicy))
        {
            return Bind(setting, (current as RetryPolicy ?? new RetryPolicy()) with { });
        }

        if (type == typeof(TlsOptions))
        {
            return Bind(setting, current as TlsOptions ?? new TlsOptions());
        }

        if (type == typeof(Credentials))
        {
            return Bind(setting, (current as Credentials ?? new Credentials()) with { });
        }

        if (type == typeof(IReadOnlyList<string>))
        {
            return string.IsNullOrEmpty(setting.Value)
                ? setting.Get<string[]>() ?? []
                : setting.Value.Split(',', StringSplitOptions.TrimEntries);
        }

        if (!type.IsValueType && type != typeof(string))
        {
            throw Invalid(setting, "this option can only be set in code");
        }

        var text = setting.Value ?? throw Invalid(setting, "expected a value, not a section");
        return setting.Get(type) switch
        {
            TimeSpan { Ticks: not 0 } when !text.Contains(':') => throw Invalid(setting, "write a duration as hh:mm:ss, such as 00:00:30"),
            Enum choice when !Enum.IsDefined(choice.GetType(), choice) =>
                throw Invalid(setting, $"expected one of {string.Join(", ", Enum.GetNames(choice.GetType()))}"),
            var value => value,
        };
    }

    private static InvalidOperationException Invalid(IConfigurationSection setting, string reason) =>
        new($"Invalid setting {setting.Path}: {reason}.");
}
