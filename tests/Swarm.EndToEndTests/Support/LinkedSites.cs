namespace Swarm.EndToEndTests.Support;

/// <summary>Sets up sites of one agent, each with its own authority, and links them to the site <c>lab</c>.</summary>
internal static class LinkedSites
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    internal static async Task FoundSiteAsync(this TestSwarm site, string agent, AgentLaunchOptions? launch = null)
    {
        TestHome home = site.Home;
        (await home.RunAsync("ca", "init")).AssertSuccess();
        string token =
            (await home.RunAsync("ca", "token", "--issuer", "--for", agent, "-o", "quiet")).AssertSuccess().Output;
        (await home.RunWithInputAsync(token, "ca", "join", "-", "--state", home.StateOf(agent))).AssertSuccess();
        await site.AddAsync(
            agent, launch ?? AgentLaunchOptions.Default,
            "--set", "allow.0.owners.0=@founder", "--set", "allow.0.owners.1=*@lab");
    }

    internal static async Task LinkAsync(this TestSwarm lab, TestSwarm site, string name)
    {
        string token =
            (await site.RunAsync("site", "invite", "lab", "--as", name, "--cores", "2")).AssertSuccess().Output;
        (await lab.Home.RunWithInputAsync(token, "site", "link", "-", "--agent", lab.Founder.Name)).AssertSuccess();
        await Until.HoldsAsync(
            async () => (await lab.JsonAsync("site", "list")).EnumerateArray()
                .All(row => row.GetProperty("state").GetString() == "connected"),
            s_limit,
            $"{name} is connected");
    }
}
