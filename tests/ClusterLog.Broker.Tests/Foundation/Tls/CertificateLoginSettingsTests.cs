using ClusterLog.Broker.Hosting.Options;

namespace ClusterLog.Broker.Tests.Foundation.Tls;

public sealed class CertificateLoginSettingsTests
{
    [Theory]
    [InlineData("", "rule 1 is malformed")]
    [InlineData("DEFAULT,default", "rule 2 is malformed")]
    [InlineData("RULE:a/b", "rule 1 is malformed")]
    [InlineData("RULE:a/b/X", "rule 1 is malformed")]
    [InlineData("RULE:a)|(b/c/", "Invalid pattern")]
    [InlineData("RULE:(a)/$2/", "'$2' is not a group")]
    [InlineData("RULE:(a)/$&/", "'$' is not a group")]
    public void UserRules_Invalid_AreReportedWithTheCause(string rules, string cause)
    {
        var options = new BrokerOptions { Tls = { Login = { UserRules = rules } } };

        Assert.Contains(cause, Assert.Single(Broken(options)).Found(options));
    }

    [Fact]
    public void Settings_ThatCannotTakeEffect_AreReported()
    {
        var options = new BrokerOptions { Tls = { Login = { Amqp = true, Http = true, IssuersFile = "issuers" } } };

        Assert.Equal(
            ["Tls.Login.Amqp", "Tls.Login.Http", "Tls.Login.IssuersFile"],
            Broken(options).Select(static rule => rule.Key));
    }

    [Fact]
    public void UserRules_OfRandomText_AreRejectedOrMatchOnlyWholeNames()
    {
        string[] parts = ["a", "(", ")", "|", "\\", "/", "$1", "$", ",", "(a)", "^"];
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var text = $"RULE:{Part()}/{Part()}/";
            Assert.True(UserNameRules.FindError(text) is not null || new UserNameRules(text).Apply("ax") is null, text);

            string Part() => string.Concat(random.GetItems(parts, random.Next(4)));
        }
    }

    private static IEnumerable<OptionRule> Broken(BrokerOptions options) =>
        TlsSettings.Rules().Where(rule => !rule.IsMet(options));
}
