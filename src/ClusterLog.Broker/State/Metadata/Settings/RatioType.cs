using System.Globalization;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A fraction from 0 to 1, or -1 for the broker's choice.</summary>
internal sealed class RatioType : SettingType<double>
{
    private const string Allowed = "-1 or a number from 0 to 1, such as 0.5";

    public override string DescribeAllowed() => Allowed;

    public override string? Parse(string name, string text, out double value) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out value) && IsAllowed(value)
            ? null
            : SettingText.MustBe(name, Allowed, text);

    public override string Format(double value) => value.ToString(CultureInfo.InvariantCulture);

    public override string? Refuse(string name, double value) =>
        IsAllowed(value) ? null : SettingText.MustBe(name, Allowed, Format(value));

    public override void Write(ref WireWriter writer, double value) => writer.Write(value);

    public override double Read(ref WireReader reader) => reader.ReadDouble();

    private static bool IsAllowed(double value) => value is TopicConfig.Unlimited or (>= 0 and <= 1);
}
