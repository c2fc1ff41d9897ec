using ClusterLog.Broker.Hosting.Options;

namespace ClusterLog.Broker.Hosting;

/// <summary>Checks options whole: every setting against its bounds, and the settings against one another.</summary>
internal static partial class BrokerOptionsValidator
{
    public static IReadOnlyList<OptionRule> Rules { get; } =
    [
        .. IdentityRules(),
        .. DeclaredSetting.All.Select(static setting => setting.ToRule()).OfType<OptionRule>(),
        .. RangeRules(),
        .. TlsSettings.Rules(),
        .. SectionRules.All(),
        .. ExternalOptions.Rules(),
    ];

    /// <summary>All that is wrong, at once; empty: the options are good.</summary>
    public static IReadOnlyList<OptionError> Validate(BrokerOptions options) =>
    [
        .. Rules.Where(rule => !rule.IsMet(options))
            .Select(rule => new OptionError(rule.Key, rule.Found(options), rule.Allowed(options))
            {
                Note = rule.Note(options),
            }),
    ];
}
