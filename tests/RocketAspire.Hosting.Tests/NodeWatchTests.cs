using RocketAspire.Clusters.Readiness;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

public sealed class NodeWatchTests
{
    private readonly IRocketMQNode _node = TestModel.NodesOf()["broker-a"];

    private NodeStates States => _node.Cluster.NodeStates;

    [Fact]
    public async Task A_node_that_is_started_anew_is_not_ready_because_it_was()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var watch = new NodeWatch(_node, static () => TimeSpan.FromMinutes(1), TimeProvider.System);
        var probe = new ManualProbe();
        var running = watch.RunAsync(probe, stop.Token);
        await probe.AskedAsync();
        probe.Answer(null);
        await ReadyAsync();

        States.NoteStart(_node);
        Assert.NotNull(_node.State.Probe.ClusterProblem);
        // Asked at once, not after the steady pause; and forgotten again while that answer is on its way.
        await probe.AskedAsync();
        States.NoteStart(_node);
        probe.Answer(null);
        await probe.AskedAsync();
        Assert.NotNull(_node.State.Probe.ClusterProblem);
        Assert.Equal(2, probe.Forgotten);
        probe.Answer(null);
        await ReadyAsync();
        await stop.CancelAsync();
        await running.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_question_that_fails_unforeseen_is_told_and_asked_again()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var watch = new NodeWatch(_node, static () => TimeSpan.FromMinutes(1), TimeProvider.System);
        var looks = 0;
        var probe = new ManualProbe(() => ++looks > 1 ? true : throw new InvalidOperationException("out of order"));
        var running = watch.RunAsync(probe, stop.Token);
        await probe.AskedAsync();
        Assert.Equal("can't be asked: out of order", _node.State.Probe.ClusterProblem);
        probe.Answer(null);
        await ReadyAsync();
        await stop.CancelAsync();
        await running.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_node_whose_network_is_not_up_is_not_asked_since_a_stranger_would_answer()
    {
        var isUp = false;
        var probe = new ManualProbe(() => isUp);
        Assert.Equal(new("its network is not up yet", IsReachable: false), await probe.CheckAsync(TestContext.Current.CancellationToken));
        isUp = true;
        var asked = probe.CheckAsync(TestContext.Current.CancellationToken);
        probe.Answer(null);
        Assert.Null((await asked).Problem);
    }

    [Theory]
    [InlineData("127.0.0.1:9876", true)]
    [InlineData("203.0.113.7:9876", false)]
    [InlineData("brokers.example:9876", true)]
    public void An_address_is_of_this_machines_networks_or_of_a_stranger(string address, bool isHere) =>
        Assert.Equal(isHere, LocalNetwork.Has(address));

    [Fact]
    public async Task A_node_that_is_down_leads_no_group_even_if_its_last_answer_arrives_later()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var watch = new NodeWatch(_node, static () => TimeSpan.Zero, TimeProvider.System);
        var probe = new ManualProbe();
        var running = watch.RunAsync(probe, stop.Token);
        await probe.AskedAsync();
        probe.Answer(null, leads: true);
        await probe.AskedAsync();
        var before = _node.State;
        Assert.True(before.Probe.Leads);

        States.NoteReport(_node, new(NodePhase.Exited));
        probe.Answer(null, leads: true);
        await Eventually.TrueAsync("the answer to be dropped", () => probe.Forgotten == 1);
        Assert.Equal((ProbeStatus.NotAsked, "exited", before.Epoch + 1), (_node.State.Probe, _node.State.Problem, _node.State.Epoch));
        await stop.CancelAsync();
        await running.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
    }

    private Task ReadyAsync() => Eventually.TrueAsync("the node to be ready", () => _node.State.Probe.ClusterProblem is null);

    private sealed class ManualProbe(Func<bool>? hasNetwork = null) : NodeProbe(account: null, hasNetwork)
    {
        private readonly Lock _gate = new();
        private TaskCompletionSource<ProbeResult> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool _isAsked;

        public int Forgotten { get; private set; }

        public override void Forget() => Forgotten++;

        public Task AskedAsync() => Eventually.TrueAsync("the probe to be asked", () =>
        {
            lock (_gate) return _isAsked;
        });

        public void Answer(string? problem, bool? leads = null)
        {
            lock (_gate)
            {
                _isAsked = false;
                _answer.SetResult(new(problem, Leads: leads));
                _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }

        protected override Task<ProbeResult> AskAsync(CancellationToken cancellationToken)
        {
            lock (_gate)
            {
                _isAsked = true;
                return _answer.Task.WaitAsync(cancellationToken);
            }
        }
    }
}
