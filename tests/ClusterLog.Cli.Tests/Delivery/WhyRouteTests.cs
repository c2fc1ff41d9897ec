namespace ClusterLog.Cli.Tests.Delivery;

[Trait("Category", "Sweep")]
public sealed class WhyRouteTests : WhyTestBase
{
    [Theory]
    [InlineData("")]
    [InlineData(" --vhost shop")]
    public async Task Why_KeyThatNoBindingMatches_NamesNoRouteWhichItsCommandAdds(string vhost)
    {
        await RunAsync($"queue create q{vhost}");
        await RunAsync($"exchange create orders --type topic{vhost}");
        await ExpectAsync($"q --exchange orders{vhost}", "no-route no-consumer");
        await ExpectAsync($"q --exchange nope{vhost}", "no-route no-consumer");
        await RunAsync($"binding create orders q --routing-key eu.#{vhost}");
        await ExpectAsync($"q --exchange orders --routing-key eu.paid{vhost}", "no-consumer");

        var reason = (await WhyAsync($"q --exchange orders --routing-key us.paid{vhost}")).Reasons[0];
        AssertEvidence("bound to 'orders' with the key 'eu.#'", reason);
        await FollowAsync(reason);

        await ExpectAsync($"q --exchange orders --routing-key us.paid{vhost}", "no-consumer");
    }

    [Fact]
    public async Task Why_RouteThatDependsOnHeaders_SaysThatItCannotTell()
    {
        await RunAsync("queue create q");
        await RunAsync("binding create amq.headers q --argument tenant=7");

        var answer = await WhyAsync("q --exchange amq.headers --routing-key any");

        Assert.Equal("no-consumer", KindsOf(answer));
        Assert.Contains("depends on the message's headers", Assert.Single(answer.Unchecked), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Why_QueueThatIsNotSubscribed_NamesNoRouteWhichItsCommandAdds()
    {
        await RunAsync("queue create q");
        await RunAsync("sns topic create orders");

        var answer = await WhyAsync("q --sns-topic orders");
        Assert.Equal("no-route no-consumer", KindsOf(answer));
        await FollowAsync(answer.Reasons[0]);

        await ExpectAsync("q --sns-topic orders", "no-consumer");
    }

    [Fact]
    public async Task Why_GivenNameThatAShellWouldExpand_IsNotInItsCommands()
    {
        await RunAsync("queue create $(reboot) --vhost shop");
        await RunAsync("queue pause $(reboot) --vhost shop");

        var lines = (await RunAsync("why $(reboot) --vhost shop")).Split('\n');

        Assert.Equal("subscription $(reboot) (vhost shop)", lines[0]);
        var command = lines.Single(static line => line.Contains("subscription resume", StringComparison.Ordinal));
        Assert.Matches(@"^ +clusterlog subscription resume [\w.-]+$", command);
    }
}
