namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>Chooses the steps of a plan: the group's first start, and then outages with changes of members around them.</summary>
internal sealed class GroupScript(GroupPlan plan, Random random)
{
    private const int MostMembers = 3;
    private const int Outages = 2;

    private readonly List<GroupStep> _steps = [];
    private int _members;

    public IReadOnlyList<GroupStep> Write()
    {
        // Some plans keep their members, and some their logs, so that one cause of repeats doesn't hide the other.
        var changePercent = random.GetItems([0, 30, 60], 1)[0];
        var kinds = Chance(25) ? [OutageKind.Stop, OutageKind.Kill] : KindsThatLose();
        if (Chance(30)) StartDuringOutage();
        else StartMembers();
        for (var outage = 0; outage < Outages; outage++)
        {
            Wait(1500, 3000);
            if (Chance(changePercent))
            {
                ChangeMembers();
                Wait(200, 1500);
            }

            Outage(random.GetItems(kinds, 1)[0], changePercent);
        }

        Wait(1000, 2000);
        if (_members == 0) StartMember();
        return _steps;
    }

    /// <summary>A slave that is level gives a master back what a power cut took.</summary>
    private OutageKind[] KindsThatLose() => plan.HasSlaves
        ? [OutageKind.PromoteSlave, OutageKind.PromoteSlave, OutageKind.EmptyDisk, OutageKind.EmptyDisk, OutageKind.CutPower]
        : [OutageKind.CutPower];

    private void StartDuringOutage()
    {
        var broker = AnyBroker();
        _steps.Add(new GroupStep.BeginOutage(broker, OutageKind.Stop));
        StartMembers();
        Wait(500, 2000);
        if (Chance(70)) ChangeMembers();
        EndOutage(broker, changePercent: 20);
    }

    private void Outage(OutageKind kind, int changePercent)
    {
        var broker = AnyBroker();
        _steps.Add(new GroupStep.BeginOutage(broker, kind));
        Wait(100, 1500);
        if (Chance(changePercent))
        {
            ChangeMembers();
            Wait(100, 1000);
        }

        EndOutage(broker, changePercent / 2);
    }

    private void EndOutage(string broker, int changePercent)
    {
        _steps.Add(new GroupStep.EndOutage(broker, random.GetItems([0, 20, 120], 1)[0]));
        if (Chance(changePercent)) ChangeMembers();
        if (_members > 0) return;
        Wait(200, 1500);
        StartMember();
    }

    private void StartMembers()
    {
        var count = random.GetItems([1, 1, 2, MostMembers], 1)[0];
        while (_members < count) StartMember();
    }

    private void ChangeMembers()
    {
        var hasRoom = _members < MostMembers;
        switch (random.Next(5))
        {
            case var _ when _members == 0:
            case 0 when hasRoom:
                StartMember();
                break;
            case 1 when hasRoom:
                StartMember();
                StopMember();
                break;
            case 2:
                StopMember();
                StartMember();
                break;
            case 3:
                while (_members > 0) StopMember();
                break;
            default:
                StopMember();
                break;
        }
    }

    private void StartMember()
    {
        _steps.Add(new GroupStep.StartMember());
        _members++;
    }

    private void StopMember()
    {
        // The newest of several members stays, so that a replacement isn't stopped in place of the member that it replaces.
        _steps.Add(new GroupStep.StopMember(random.Next(_members - 1)));
        _members--;
    }

    private void Wait(int leastMs, int mostMs) => _steps.Add(new GroupStep.Wait(random.Next(leastMs, mostMs)));

    private string AnyBroker() => plan.Brokers[random.Next(plan.Brokers.Count)];

    private bool Chance(int percent) => random.Next(100) < percent;
}
