using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Authorisation;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Authorisation;

/// <summary>An agent runs only the work that one of its allow rules permits.</summary>
public sealed class AllowPolicyTests
{
    private static readonly AgentId s_agent = AgentId.Parse("hpc");
    private static readonly CampaignOwner s_ann = new("ann", ["lab"]);
    private static readonly CampaignOwner s_bob = new("bob", []);

    private static Gen<string> Words => Gen.Elements("ann", "bob", "@lab", "@founder", "*", "shell", "noop", "x");

    private static Gen<CampaignOwner> Owners =>
        from name in Gen.Elements("ann", "bob", "")
        from groups in Gen.Elements("lab", "founder", "operator").ArrayOf()
        select new CampaignOwner(name, groups);

    private static Gen<AllowRule> Rules =>
        from owners in Words.ArrayOf()
        from plugins in Words.ArrayOf()
        from executables in Gen.Elements("python3", "/opt/*", "/opt/a", "sh").ArrayOf()
        from cores in Gen.Choose(0, 4000)
        from memory in Gen.Choose(0, 1 << 20)
        from micros in Gen.Elements(0L, 1_000_000L, 3_600_000_000L)
        select new AllowRule(owners)
        {
            Plugins = plugins,
            Executables = executables,
            MilliCores = cores,
            MemoryBytes = memory,
            MaxMicros = micros,
        };

    private static Gen<ActivitySpec> Activities =>
        from plugin in Gen.Elements("shell", "noop", "x")
        from program in Gen.Elements("python3", "sh", "/opt/a", "/opt/b/c", "/opt/../bin/sh", "/optional")
        from cores in Gen.Choose(1, 8000)
        from memory in Gen.Choose(0, 1 << 21)
        from limit in Gen.Elements<TimeSpan?>(null, TimeSpan.FromSeconds(1), TimeSpan.FromHours(2))
        select Activity(plugin, program) with { Resources = new(cores, memory), TimeLimit = limit };

    [Fact]
    public void The_default_is_to_refuse_and_an_extra_rule_never_removes_a_permission() =>
        Check.QuickThrowOnFailure(Prop.ForAll(
            (from rules in Rules.ArrayOf()
             from more in Rules
             from owner in Owners
             from activity in Activities
             select (rules, more, owner, activity)).ToArbitrary(),
            given =>
            {
                string? RefusalReason(params AllowRule[] rules) =>
                    new AllowPolicy(rules).GetRefusalReason(s_agent, given.owner, given.activity);
                bool allowed = given.rules.Any(
                    rule => rule.AppliesTo(given.owner) && rule.GetRefusalReason(given.activity) is null);

                Assert.Equal(allowed, RefusalReason(given.rules) is null);
                Assert.Equal(allowed, new AllowPolicy(given.rules).Allows(given.owner, given.activity));
                Assert.True(!allowed || RefusalReason([.. given.rules, given.more]) is null);
                Assert.NotNull(RefusalReason());
            }));

    [Fact]
    public void A_tighter_rule_allows_no_more() => Check.QuickThrowOnFailure(Prop.ForAll(
        (from rule in Rules
         from activity in Activities
         select (rule, activity)).ToArbitrary(),
        given =>
        {
            AllowRule looser = given.rule with { MilliCores = 0, MemoryBytes = 0, MaxMicros = 0, Executables = [] };
            Assert.True(
                given.rule.GetRefusalReason(given.activity) is not null
                    || looser.GetRefusalReason(given.activity) is null);
        }));

    [Fact]
    public void An_agent_without_rules_works_only_for_founders()
    {
        AllowPolicy policy = AllowPolicy.Founders;

        Assert.Null(policy.GetRefusalReason(s_agent, CampaignOwner.Local, Activity()));
        Assert.Null(policy.GetRefusalReason(s_agent, s_bob with { Groups = ["founder"] }, Activity()));
        Assert.Equal(
            "the 'allow' of hpc names neither user ann nor a group of theirs",
            policy.GetRefusalReason(s_agent, s_ann, Activity()));
        Assert.NotNull(policy.GetRefusalReason(s_agent, new CampaignOwner("founder", []), Activity()));
        Assert.NotNull(policy.GetRefusalReason(s_agent, CampaignOwner.Anonymous, Activity()));
        Assert.NotNull(policy.GetPathRefusalReason(s_agent, s_ann, "raw/a"));
    }

    [Theory]
    [InlineData("ann", true)]
    [InlineData("@lab", true)]
    [InlineData("*", true)]
    [InlineData("lab", false)]
    [InlineData("@ann", false)]
    [InlineData("bob", false)]
    public void A_rule_applies_to_a_user_a_group_or_all_users(string owner, bool isFor) =>
        Assert.Equal(isFor, new AllowRule([owner]).AppliesTo(s_ann));

    [Theory]
    [InlineData("python3", true)]
    [InlineData("./python3", false)]
    [InlineData("python", false)]
    [InlineData("/opt/tools/a", true)]
    [InlineData("/opt/tools/b/c", true)]
    [InlineData("/opt/tools", false)]
    [InlineData("/opt/toolsmith", false)]
    [InlineData("/opt/tools/../../bin/sh", false)]
    public void An_executable_matches_by_name_or_by_folder(string program, bool isAllowed)
    {
        AllowRule rule = new(["*"]) { Executables = ["python3", "/opt/tools/*"] };

        Assert.Equal(isAllowed, rule.GetRefusalReason(Activity("shell", program)) is null);
    }

    [Fact]
    public void An_allowed_executable_name_cannot_resolve_to_another_program()
    {
        AllowRule rule = new(["*"]) { Executables = ["python3"] };
        ActivitySpec plain = Activity("shell", "python3");

        Assert.Null(rule.GetRefusalReason(plain));
        Assert.Contains(
            "not '/bin/bash'",
            rule.GetRefusalReason(plain with { Options = new Dictionary<string, string> { ["shell"] = "/bin/bash" } }),
            StringComparison.Ordinal);
        Assert.Contains(
            "is an input of the activity",
            rule.GetRefusalReason(plain with { Inputs = [new ActivityInput(new DataRef.Relative("python3"), "x")] }),
            StringComparison.Ordinal);
        Assert.Contains(
            "'PATH'",
            rule.GetRefusalReason(plain with { Environment = new Dictionary<string, string> { ["PATH"] = "." } }),
            StringComparison.Ordinal);
    }

    [Fact]
    public void An_executable_list_without_a_plugin_list_excludes_other_launching_plugins()
    {
        AllowRule rule = new(["*"]) { Executables = ["python3"] };

        Assert.Contains("'shell'", rule.GetRefusalReason(Activity("map", "/bin/sh")), StringComparison.Ordinal);
        Assert.Null((rule with { Plugins = ["shell", "map"] }).GetRefusalReason(Activity("map", "/bin/sh")));
    }

    [Theory]
    [InlineData("raw/a", true)]
    [InlineData("raw", true)]
    [InlineData("rawest/a", false)]
    [InlineData("results/a", false)]
    [InlineData("/data/a", true)]
    [InlineData("/raw/a", false)]
    public void A_data_folder_includes_its_contents(string path, bool isAllowed) =>
        Assert.Equal(isAllowed, new AllowRule(["*"]) { Data = ["raw", "/data"] }.MayUse(path));

    [Fact]
    public void Allowing_the_root_does_not_allow_absolute_paths_outside_it()
    {
        AllowRule rule = new(["*"]) { Data = ["."] };

        Assert.True(rule.MayUse("raw/a"));
        Assert.False(rule.MayUse("/etc/passwd"));
    }

    [Fact]
    public void A_refusal_states_the_limit_and_the_request()
    {
        AllowRule rule = new(["ann"]) { MilliCores = 2000, MaxMicros = 3_600_000_000 };
        AllowPolicy policy = new([rule]);

        Assert.Equal(
            "its 'allow' gives user ann 2 cores, not 4",
            policy.GetRefusalReason(s_agent, s_ann, Activity() with { Resources = new(4000) }));
        Assert.Equal(
            "its 'allow' gives user ann a time limit of at most 1 hours, and the activity has none",
            policy.GetRefusalReason(s_agent, s_ann, Activity()));
    }

    [Fact]
    public void A_storage_quota_applies_only_if_every_matching_rule_has_one()
    {
        AllowRule limited = new(["ann"]) { KeptBytes = 10 };

        Assert.Equal(10, new AllowPolicy([limited]).GetStorageQuota(s_ann));
        Assert.Equal(20, new AllowPolicy([limited, limited with { KeptBytes = 20 }]).GetStorageQuota(s_ann));
        Assert.Null(new AllowPolicy([limited, new(["@lab"])]).GetStorageQuota(s_ann));
    }

    [Fact]
    public void Only_the_owner_and_operators_have_rights_in_a_campaign()
    {
        CampaignOwner operating = new("olga", ["operator"]);

        Assert.Null(CampaignPermissions.GetRefusalReason(s_ann, s_ann, "cancel it"));
        Assert.Null(CampaignPermissions.GetRefusalReason(operating, s_ann, "cancel it"));
        Assert.Null(CampaignPermissions.GetRefusalReason(operating, CampaignOwner.Anonymous, "cancel it"));
        Assert.Equal(
            "the campaign belongs to user ann, and only its owner or a member of the group 'operator' may cancel it; "
            + "you are user bob",
            CampaignPermissions.GetRefusalReason(s_bob, s_ann, "cancel it"));
        Assert.Contains("swarm ca user", CampaignPermissions.GetRefusalReason(CampaignOwner.Anonymous, s_ann, "x"),
            StringComparison.Ordinal);
        Assert.Contains(
            "it was revoked",
            CampaignPermissions.GetRefusalReason(operating with { VerificationError = "it was revoked" }, s_ann, "x"),
            StringComparison.Ordinal);
        Assert.NotNull(CampaignPermissions.GetRefusalReason(CampaignOwner.Anonymous, CampaignOwner.Anonymous, "x"));
    }

    private static ActivitySpec Activity(string plugin = "shell", string program = "python3") =>
        new() { Name = "a", Plugin = plugin, Arguments = [program] };
}
