using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Stores a <see cref="LetterRefusal"/> with a subscription's settings, so that backups and links carry it. It is not
/// listed: descriptions explain it in words, and an export must not repeat it.
/// </summary>
internal static class LetterRefusalSetting
{
    public static readonly Setting<SubscriptionSettings, LetterRefusal> Descriptor = new(
        "dead.letter.refusal",
        new ChoiceType<LetterRefusal>([.. Enum.GetValues<LetterRefusal>().Select(static value => ($"{value}", value))]),
        settings => settings.LetterRefusal,
        (settings, value) => settings with { LetterRefusal = value })
    {
        Level = FeatureLevel.Letters,
        IsReadOnly = true,
        IsListed = static _ => false,
    };
}
