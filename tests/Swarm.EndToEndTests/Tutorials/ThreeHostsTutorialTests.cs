using System.Text.RegularExpressions;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>Types each line of the tutorial on the host that its prompt names.</summary>
[Trait("Tier", "Full")]
[Trait("User", "Root")]
public sealed class ThreeHostsTutorialTests(ITestOutputHelper output)
{
    private readonly string _page = Read("docs/tutorials/three-hosts.md");
    private SeparateHosts _hosts = null!;
    private string _printed = "";
    private string _invitation = "";
    private string _recoveryKey = "";

    [RequiresTool(RequiresToolAttribute.ReplicatingNats, "ip", "bwrap", "curl", AsRoot = true)]
    public async Task Five_commands_make_a_swarm_that_outlives_its_founder()
    {
        await using SeparateHosts hosts = _hosts =
            await SeparateHosts.CreateAsync("instrument", "hpc", "repository", "laptop", "spare");
        Assert.Contains(Block(0), Read("README.md"));
        Assert.Equal(5, Lines(0).TakeWhile(line => line.Command != "swarm ca save").Count());
        await FollowAsync(0);
        Assert.Equal(2, Regex.Count(_printed, "data went both ways"));
        Assert.Equal(2, Regex.Count(await RunAsync("hpc", "swarm pool status"), "follower .*:7413"));
        await FollowAsync(1);
        await FollowAsync(2);
        Assert.Equal("14", await RunAsync("laptop", "cat out/total.txt"));
        await CheckAuthorityIsPrivateAsync();

        string gate = $"{hosts.HomeOf("hpc")}/gate";
        await RunAsync("hpc", "mkfifo gate");
        await SubmitAsync("instrument", "--detach --id long", $"""
            var held = campaign.Step("held").Bash("cat {gate} > word").Writes("word").On("hpc");
            campaign.Step("next").Bash("grep open word").Reads(held.Output).On("repository");
            """);
        await hosts.DestroyAsync("instrument");
        await RunAsync("hpc", "echo open > gate; swarm campaign watch long");

        _printed = await RunAsync(
            "hpc",
            "until swarm status > said; grep -q 'pool replace' said && grep -q evict said; do sleep 1; done; cat said");
        await FollowAsync(3, onlyIfPrinted: true);
        await RunAsync("hpc", "until swarm status; do sleep 1; done");
        await SubmitAsync("hpc", "", """campaign.Step("owner").Bash("true").On("spare");""");
        await SubmitAsync("laptop", "", """campaign.Step("colleague").Bash("true").On("spare");""");
        Assert.Contains("spare", await RunAsync("laptop", """
            coproc { exec swarm dashboard --no-browser; }
            trap "kill $COPROC_PID" EXIT
            read -r url <&"${COPROC[0]}"
            curl --silent --fail --location --cookie-jar jar "$url" | grep -o spare
            """));
        await RunAsync("laptop", """
            known=.local/share/swarm/user/members; member=$(swarm agent list | grep ^spare | grep -o '[0-9.]*:7411')
            echo 127.0.0.1:1 > $known; swarm campaign list --agent $member; swarm campaign list
            """);
        await RunAsync("hpc", "swarm ca revoke ann");
        Assert.Contains("revoked", (await hosts.RunAsync("laptop", "swarm campaign list")).Error);
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(SwarmBinary.Repository, path));

    private string Block(int index) => _page.Split("```")[(2 * index) + 1];

    private IEnumerable<(string Host, string Command)> Lines(int block) =>
        Regex.Matches(Block(block), @"(\w+)\$ +([^#\n]+)")
            .Select(line => (line.Groups[1].Value, line.Groups[2].Value.Trim()));

    private async Task FollowAsync(int block, bool onlyIfPrinted = false)
    {
        foreach ((string host, string command) in Lines(block))
        {
            Assert.True(!onlyIfPrinted || _printed.Replace("NEW", "spare").Contains(command), command);
            string said = await RunAsync(
                host,
                command == "swarm ca save" ? $"{command} --output quiet" : command,
                command switch { "swarm join" => _invitation, "swarm ca restore" => _recoveryKey, _ => "" });
            _invitation = command.StartsWith("swarm invite", StringComparison.Ordinal) ? said : _invitation;
            _recoveryKey = command == "swarm ca save" ? said : _recoveryKey;
        }
    }

    private async Task CheckAuthorityIsPrivateAsync()
    {
        string folder = $"{_hosts.HomeOf("instrument")}/.local/share/swarm";
        string key = (await File.ReadAllLinesAsync($"{folder}/ca/authority.key"))[2];
        Assert.Equal(1, (await _hosts.RunAsync("hpc", "grep -rlF -f - .", key)).ExitCode);
        Assert.Equal(77, (await _hosts.RunAsync("hpc", "swarm invite other")).ExitCode);
        Assert.Equal(77, (await _hosts.RunAsync("laptop", "swarm invite other")).ExitCode);
        await SubmitAsync("laptop", "", $"""campaign.Step("look").Bash("test ! -e {folder}").On("instrument");""");
    }

    private Task<string> SubmitAsync(string host, string flags, string activities) => RunAsync(
        host,
        $"cat > test.cs; swarm campaign run test.cs {flags}",
        $"""
        var campaign = new Swarm.Sdk.Campaign("test");
        {activities}
        return (await (await campaign.DispatchAsync()).Completion).Succeeded ? 0 : 1;
        """);

    private async Task<string> RunAsync(string host, string script, string input = "")
    {
        CommandResult result = await _hosts.RunAsync(host, script, input);
        bool isSecret = Regex.IsMatch(script, "^swarm (invite|ca save)");
        output.WriteLine($"{host}$ {script}\n{result.Error}\n{(isSecret ? "" : result.Output)}");
        Assert.True(result.ExitCode == 0, $"'{script}' on {host} exited with {result.ExitCode}: {result.Error}");
        _printed += result.Error + result.Output;
        return result.Output.Trim();
    }
}
