using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Figures as the CLI prints them, with a dash for unknown values.</summary>
internal static class Format
{
    public const string Unknown = "–";

    public static string Count(long? value) => value is { } known ? HumanFormat.Count(known) : Unknown;

    public static string Count(double value) => value.ToString(value < 10 ? "0.##" : "N0", CultureInfo.InvariantCulture);

    public static string Count(long value) => HumanFormat.Count(value);

    public static string Count(long value, string noun) => HumanFormat.Count(value, noun);

    public static string Bytes(double value) => HumanFormat.Bytes(value);

    public static string Bytes(double? value) => value is { } known ? Bytes(known) : Unknown;

    public static string Rate(double perSecond) => Count(perSecond) + "/s";

    public static string Duration(TimeSpan? value) => value is { } known ? HumanFormat.Duration(known) : Unknown;

    public static string Time(DateTimeOffset? value) =>
        value?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture) ?? Unknown;
}
