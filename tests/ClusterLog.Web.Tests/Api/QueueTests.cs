using ClusterLog.Web.Tests.Clusters;

namespace ClusterLog.Web.Tests.Api;

public sealed class QueueTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Receipt_OnOtherBrokers_ExtendsNacksAndAcks()
    {
        var queue = await CreateAsync("work", 1, "{'value':'a'}");
        var (second, third) = (secure.AdminAt(2), secure.AdminAt(3));
        var first = await ReceiveAsync(queue);
        await second.OkAsync($"POST {queue}/extend", $"{{{Receipts(first)},'leaseMs':600000}}");
        (await third.OkAsync($"POST {queue}/receive")).Has("items", "");
        (await _admin.OkAsync($"GET {queue}/records?state=leased")).Has("items/record/value", "a");
        await third.OkAsync($"POST {queue}/nack", $"{{{Receipts(first)},'reason':'<b>no</b>','delayMs':0}}");
        await second.OkAsync($"POST {queue}/nack", $"{{{Receipts(await ReceiveAsync(queue))},'action':'release'}}");
        var last = (await ReceiveAsync(queue)).Has("items/deliveries", "3").Has("items/failures", "1");

        (await third.SendAsync("POST subscriptions/other/ack", $"{{{Receipts(last)}}}")).IsProblem(400, "InvalidArgument");
        (await third.SendAsync($"POST {queue}/ack", $"{{'receipts':['{first["items/receipt"]}','{last["items/receipt"]}']}}"))
            .IsProblem(422, "PartialFailure").Has("results/error/code", "LeaseLost,null");
        (await second.SendAsync($"POST {queue}/ack", $"{{{Receipts(last)}}}")).IsProblem(409, "LeaseLost");
        Assert.Contains("<b>no</b>", (await _admin.OkAsync($"GET {queue}/trace/0/0"))["items/reason"]);
        await _admin.OkAsync($"POST {queue}/seek", "{'to':0}");
        (await ReceiveAsync(queue)).Has("items/record/value", "a");
    }

    [Fact]
    public async Task Receive_SeveralLeaders_LeasesOnlyWhatItReturnsAndLetsLeasesExpire()
    {
        var queue = await CreateAsync("spread", 3, "{'value':'a','partition':0},{'value':'b','partition':1},{'value':'c','partition':2}");
        (await ReceiveAsync(queue, ",'limit':2")).Has("items/deliveries", "1,1");
        var brief = (await ReceiveAsync(queue, ",'limit':9,'leaseMs':1")).Has("items/deliveries", "1");
        (await ReceiveAsync(queue)).Has("items/record/value", brief["items/record/value"]).Has("items/failures", "1");
    }

    [Fact]
    public async Task DeadLetters_Rejected_ArePagedRedrivenAndPurged()
    {
        var queue = await CreateAsync("doomed", 1, "{'value':'a'},{'value':'b'},{'value':'c'}");
        await _admin.OkAsync($"POST {queue}/nack", $"{{{Receipts(await ReceiveAsync(queue, ",'limit':3"))},'action':'reject','reason':'bad'}}");
        await WebCluster.UntilAsync(async () => (await _admin.OkAsync($"GET {queue}"))["deadLetters"] == "3");
        Assert.Contains("doomed", (await _admin.OkAsync("GET dead-letters"))["items/subscription"]);
        var page = (await _admin.OkAsync($"GET {queue}/dead-letters?limit=2")).Has("items/value", "a,b");
        (await _admin.OkAsync($"GET {queue}/dead-letters?cursor={page["next"]}")).Has("items/value", "c").Has("next", "null");

        (await _admin.OkAsync($"POST {queue}/dead-letters/redrive", "{'reason':'other'}")).Has("redriven", "0");
        (await _admin.OkAsync($"POST {queue}/dead-letters/redrive", "{'offsets':[1],'reason':'bad'}")).Has("redriven", "1");
        (await ReceiveAsync(queue)).Has("items/record/value", "b");
        (await _admin.OkAsync($"DELETE {queue}/dead-letters")).Has("purged", "2");
    }

    private static string Receipts(Reply received) => $"'receipts':['{received["items/receipt"].Replace(",", "','")}']";

    private Task<Reply> ReceiveAsync(string queue, string more = "") => _admin.OkAsync($"POST {queue}/receive", $"{{'waitMs':60000{more}}}");

    private async Task<string> CreateAsync(string name, int partitions, string records)
    {
        await _admin.OkAsync("POST topics", $"{{'name':'{name}','partitions':{partitions}}}");
        await _admin.OkAsync("POST subscriptions", $"{{'name':'{name}','topic':'{name}','settings':{{'lease':'10m','backoff':'1ms'}}}}");
        await _admin.OkAsync($"POST topics/{name}/records", $"{{'records':[{records}]}}");
        return $"subscriptions/{name}";
    }
}
