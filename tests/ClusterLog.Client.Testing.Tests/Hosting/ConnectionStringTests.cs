using System.Data.Common;
using ClusterLog.Client.Hosting;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Testing.Tests.Hosting;

public sealed class ConnectionStringTests
{
    private const string Secret = "hunter2";
    private const int Seeds = 2_000;

    [Theory]
    [InlineData("a:1, b_2:2,[::1]:3")]
    [InlineData(" bootstrap = a:1,b_2:2,[::1]:3 ;")]
    [InlineData("a:1,b_2:2,[::1]:3;Tls=false")]
    public void Apply_Addresses_SetsOnlyTheBootstrap(string text)
    {
        var options = Parse(text);

        Assert.Equal(["a:1", "b_2:2", "[::1]:3"], options.Bootstrap);
        Assert.Equal((false, new Credentials()), (options.Tls.Enabled, options.Credentials));
    }

    [Fact]
    public void Apply_EveryKey_SetsItsOption()
    {
        var options = Parse("a:1;Tls=true;TlsCaFile=ca;TlsCertificateFile=crt;TlsKeyFile=key;TlsPasswordFile=pin;"
            + "User=u;Password='p;q';PasswordFile=file;Mechanism=SCRAM-SHA-512;TokenFile=token");

        var (tls, login) = (options.Tls, options.Credentials);
        Assert.Equal(
            (true, "ca", "crt", "key", "pin"),
            (tls.Enabled, tls.CaFile, tls.CertificateFile, tls.KeyFile, tls.PasswordFile));
        Assert.Equal(
            ("u", "p;q", "file", ScramMechanism.Sha512, "token"),
            (login.User, login.Password, login.PasswordFile, login.Mechanism, login.TokenFile));
    }

    [Theory]
    [InlineData($"admin:{Secret}@a:1", "address 1")]
    [InlineData($"Bootstrap=a:1,b:2 Password={Secret}", "address 2")]
    [InlineData("a:1,b", "address 2")]
    [InlineData($"a:1;Password=x;{Secret}=y", "unknown key")]
    [InlineData($"a:1;Password='{Secret}", "key=value")]
    [InlineData($"a:1;Tls={Secret}", "true or false")]
    [InlineData($"a:1;Mechanism={Secret}", "Sha256")]
    [InlineData("a:1;Tls=false;TlsCaFile=ca", "contradicts")]
    public void Apply_Mistake_IsExplainedWithoutQuotingIt(string text, string expected)
    {
        var error = Assert.Throws<FormatException>(() => Parse(text));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Apply_AnyQuotedPassword_IsReadBack()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var password = Noise(new Random(seed), 1);
            var text = new DbConnectionStringBuilder { ["Password"] = password, ["Bootstrap"] = "a:1" };

            Assert.Equal((seed, password), (seed, Parse(text.ConnectionString).Credentials.Password));
        }
    }

    [Fact]
    public void Apply_AnyUnquotedPassword_NeverShowsInAnErrorOrAnAddress()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var text = $"Bootstrap=a:1{Noise(random, 0)};Password={Noise(random, 0)}{Secret}{Noise(random, 0)}";
            string shown;
            try
            {
                shown = string.Join(',', Parse(text).Bootstrap);
            }
            catch (FormatException error)
            {
                shown = error.ToString();
            }

            Assert.False(shown.Contains(Secret, StringComparison.Ordinal), $"Seed {seed}: {shown}");
        }
    }

    private static string Noise(Random random, int lengthMin) =>
        new(random.GetItems<char>("ab1;;=='\"\\ ,:@{}é", random.Next(lengthMin, 6)));

    private static ClusterLogClientOptions Parse(string text)
    {
        var options = new ClusterLogClientOptions();
        ConnectionString.Apply(text, options);
        return options;
    }
}
