using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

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
    public async Task Receipt_OfAKeyBatch_AcksAfterADelayedNack()
    {
        var queue = await CreateAsync("keyed", 1, "{'key':'k','value':'a'},{'key':'k','value':'b'}");
        await _admin.OkAsync($"PATCH {queue}/settings", "{'order':'key'}");
        var first = await ReceiveAsync(queue);
        await _admin.OkAsync($"POST {queue}/nack", $"{{{Receipts(first)},'delayMs':600000}}");
        (await _admin.OkAsync($"POST {queue}/receive", "{'limit':9,'keyBatches':true}")).Has("items", "");

        await _admin.OkAsync($"POST {queue}/ack", $"{{{Receipts(first)}}}");

        (await ReceiveAsync(queue)).Has("items/record/value", "b");
        await _admin.OkAsync($"POST {queue}/seek", "{'to':0}");
        (await ReceiveAsync(queue, ",'limit':9,'keyBatches':true")).Has("items/record/value", "a,b");
    }

    [Fact]
    public async Task Receive_SeveralLeaders_LeasesOnlyWhatItReturnsAndLetsLeasesExpire()
    {
        var queue = await CreateAsync("spread", 3, "{'value':'a','partition':0},{'value':'b','partition':1},{'value':'c','partition':2}");
        (await ReceiveAsync(queue)).Has("items/deliveries", "1");
        (await ReceiveAsync(queue)).Has("items/deliveries", "1");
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
        (await _admin.SendAsync($"GET {queue}/dead-letters?cursor=99")).IsProblem(409, "OffsetOutOfRange");

        (await _admin.OkAsync($"POST {queue}/dead-letters/redrive", "{'reason':'other'}")).Has("redriven", "0");
        (await _admin.OkAsync($"POST {queue}/dead-letters/redrive", "{'offsets':[1],'reason':'bad'}")).Has("redriven", "1");
        (await ReceiveAsync(queue)).Has("items/record/value", "b");
        (await _admin.OkAsync($"GET {queue}/dead-letters")).Has("items/value", "a,c");
        (await _admin.OkAsync($"DELETE {queue}/dead-letters")).Has("purged", "2");
    }

    [Fact]
    public async Task Redrive_OffsetWithoutALetter_FailsAndRedrivesTheOthers()
    {
        var queue = await CreateAsync("named", 1, "{'value':'a'},{'value':'b'},{'value':'c'}");
        var receipts = Receipts(await ReceiveAsync(queue, ",'limit':3"));
        await _admin.OkAsync($"POST {queue}/nack", $"{{{receipts},'action':'reject'}}");
        await WebCluster.UntilAsync(async () => (await _admin.OkAsync($"GET {queue}"))["deadLetters"] == "3");
        var redrive = $"POST {queue}/dead-letters/redrive";

        (await _admin.OkAsync(redrive, "{'offsets':[0,1],'limit':1}")).Has("redriven", "1");
        (await _admin.SendAsync(redrive, "{'offsets':[0]}")).IsProblem(409, "OffsetOutOfRange");
        var partial = await _admin.SendAsync(redrive, "{'offsets':[1,77]}");
        partial.IsProblem(409, "OffsetOutOfRange");
        Assert.Matches("offsets: 77\\..* 1 were redriven", partial["detail"]);
        (await _admin.OkAsync($"GET {queue}/dead-letters")).Has("items/value", "c");
    }

    [Fact]
    public async Task Receive_SeveralLeaders_ReturnsAfterTheFirstWithRecords()
    {
        await _admin.OkAsync("POST topics", "{'name':'pinned','partitions':2,'replicas':1}");
        await _admin.OkAsync("PUT topics/pinned/partitions/0/move", "{'brokers':[1]}");
        await _admin.OkAsync("PUT topics/pinned/partitions/1/move", "{'brokers':[2]}");
        await WebCluster.UntilAsync(async () => (await _admin.OkAsync("GET topics/pinned"))["partitions/leader"] == "1,2");
        await _admin.OkAsync("POST subscriptions", "{'name':'pinned','topic':'pinned','settings':{'lease':'10m'}}");

        // If the first leader is slow to answer, the second is asked too, so such a round is repeated.
        const string OneEach = "{'records':[{'value':'a','partition':0},{'value':'a','partition':1}]}";
        Reply? received = null;
        await WebCluster.UntilAsync(async () =>
        {
            await _admin.OkAsync("POST topics/pinned/records", OneEach);
            received = await ReceiveAsync("subscriptions/pinned", ",'limit':9");
            return received["items/record/value"] != "a,a";
        });
        received!.Has("items/record/value", "a");
    }

    [Fact]
    public async Task DeadLetters_ManySkippedOrHeld_AreListedWithoutLeases()
    {
        var queue = await CreateAsync("heap", 1, "{'value':1}");
        var letters = string.Join(',', Enumerable.Repeat("{'value':1,'headers':[{'name':'clusterlog.failed.subscription','value':'heap'}]}", 600));
        await _admin.OkAsync("POST topics/heap.dead/records", $"{{'records':[{letters}]}}");
        await _admin.OkAsync("POST topics/heap.dead/records", $"{{'records':[{letters}]}}");
        (await _admin.OkAsync($"POST {queue}/dead-letters/redrive", "{'reason':'other'}")).Has("redriven", "0");
        var done = await ReceiveAsync($"{queue}.redrive");
        await _admin.OkAsync($"POST {queue}.redrive/ack", $"{{{Receipts(done)}}}");
        await ReceiveAsync($"{queue}.redrive");
        var deliveries = (await _admin.OkAsync($"GET {queue}.redrive/records"))["items/deliveries"];

        var first = await _admin.OkAsync($"GET {queue}/dead-letters?limit=1000");
        var second = await _admin.OkAsync($"GET {queue}/dead-letters?limit=1000&cursor={first["next"]}");

        Assert.Equal(
            Enumerable.Range(0, 1200).Select(static n => $"{n}").Except([done["items/record/offset"]]), $"{first["items/offset"]},{second["items/offset"]}".Split(','));
        (await _admin.OkAsync($"GET {queue}.redrive/records")).Has("items/deliveries", deliveries);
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
