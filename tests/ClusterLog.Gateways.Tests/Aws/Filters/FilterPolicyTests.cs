using System.Text;
using System.Text.Json;
using ClusterLog.Aws.Sns;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Gateways.Tests.Aws.Filters;

public sealed class FilterPolicyTests
{
    [Theory]
    [InlineData("{'a':['x',1,null]}", "{'a':'x'} {'a':1.0} {'a':null} {'a':[2,'x']}", "{'a':'X'} {'a':'1'} {'b':1} 1")]
    [InlineData("{'a':[{'exists':true}]}", "{'a':0} {'a':['x']}", "{'a':''} {'a':null} {'a':{'b':1}} {'b':1}")]
    [InlineData("{'a':[{'exists':false}]}", "{'b':1}", "{} {'a':1}")]
    [InlineData("{'a':{'b':[{'exists':false}]}}", "{'c':1} {'a':{'c':1}}", "{'a':{'b':1}}")]
    [InlineData("{'a':[{'anything-but':['x','y']}]}", "{'a':'z'} {'a':['x','z']}", "{'a':['x','y']} {'b':1}")]
    [InlineData("{'a':[{'anything-but':{'suffix':'x'}}]}", "{'a':'xy'}", "{'a':'yx'}")]
    [InlineData("{'a':[{'prefix':'p'},{'equals-ignore-case':'É'},{'wildcard':'x*z'}]}", "{'a':'pq'} {'a':'é'} {'a':'xyz'}", "{'a':'qp'} {'a':'xzy'}")]
    [InlineData("{'a':[{'numeric':['>',0,'<=',1.5e2]}]}", "{'a':150} {'a':0.00001}", "{'a':0} {'a':150.1} {'a':'1'} {'a':1e999}")]
    [InlineData("{'a':[{'cidr':'127.0.0.0/24'}]}", "{'a':'127.0.0.255'}", "{'a':'127.0.1.0'} {'a':'127.1'}")]
    [InlineData("{'a':[1],'$or':[{'b':[1]},{'c':{'d':[1]}}]}", "{'a':1,'b':1} {'a':1,'c':[{'d':2},{'d':1}]}", "{'a':1} {'b':1}")]
    public void Matches_Body_AsAwsDocuments(string policy, string matching, string others)
    {
        var filter = FilterPolicy.Parse(Json(policy), isForBody: true);

        Assert.Equal(matching.Split(' '), $"{matching} {others}".Split(' ').Where(body => filter.Matches(JsonElement.Parse(Json(body)))));
    }

    [Theory]
    [InlineData("String.Array", "['y','x']", true)]
    [InlineData("String.Array", "[2,1]", true)]
    [InlineData("String", "['x']", false)]
    [InlineData("Number.int", "1e0", true)]
    [InlineData("String", "1", false)]
    [InlineData("Binary", "x", false)]
    public void Matches_Attribute_ByItsType(string type, string value, bool expected) =>
        Assert.Equal(
            expected,
            FilterPolicy.Parse(Json("{'a':['x',1]}"), false)
                .Matches(Notification.FilterInputOf([new("a", type, Encoding.UTF8.GetBytes(Json(value)))])));

    [Theory]
    [InlineData("{'a':'x'}")]
    [InlineData("{'a':[]}")]
    [InlineData("{'a':{'b':[1]}}")]
    [InlineData("{'a':[{'regex':'x'}]}")]
    [InlineData("{'a':[{'numeric':['>',2,'<',1]}]}")]
    [InlineData("{'a':['\\ud800']}")]
    [InlineData("{'a':[1],'b':[1],'c':[1],'d':[1],'e':[1],'f':[1]}")]
    [InlineData("{'a':[1,2,3,4,5,6],'b':[1,2,3,4,5,6],'c':[1,2,3,4,5]}")]
    public void Parse_InvalidForAttributes_Throws(string policy) =>
        Assert.Throws<FormatException>(() => FilterPolicy.Parse(Json(policy), isForBody: false));

    private static string Json(string text) => text.Replace('\'', '"');
}
